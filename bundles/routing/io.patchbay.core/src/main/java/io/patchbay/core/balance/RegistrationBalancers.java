package io.patchbay.core.balance;

/**
 * The load balancers of one registration.
 *
 * @param balancer selects targets for local callers
 * @param incoming selects local callees for remote callers; separate because a shared rotation
 *     could starve some callees
 */
public record RegistrationBalancers(
        InvocationPolicy policy, Balancer balancer, Balancer incoming) {}
