package io.patchbay.core.dealer;

import io.patchbay.core.dealer.balance.Balancer;

/**
 * The load balancers of one registration.
 *
 * @param balancer selects targets for local callers
 * @param incoming selects local callees for remote callers; separate because a shared rotation
 *     could starve some callees
 */
record BalancerState(InvocationPolicy policy, Balancer balancer, Balancer incoming) {}
