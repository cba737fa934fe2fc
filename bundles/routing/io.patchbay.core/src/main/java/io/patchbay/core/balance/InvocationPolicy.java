package io.patchbay.core.balance;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;

import java.util.Arrays;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The values of {@code REGISTER.Options.invoke}, which determine how a callee is selected. The
 * policies after {@link #ROUNDROBIN} are extensions.
 *
 * <p>Specification: Advanced Profile, "Shared Registration".
 */
public enum InvocationPolicy {
    /** Allows only one callee. */
    SINGLE(new FirstBalancer()),
    FIRST(new FirstBalancer()),
    LAST(new LastBalancer()),
    RANDOM(new RandomBalancer()),
    ROUNDROBIN(RoundRobinBalancer::new),
    LOAD(LeastLoadedBalancer::new),
    QUEUE_LEAST_LOADED(LeastLoadedBalancer::new),
    QUEUE_LEAST_LOADED_SAMPLE(new SampledLeastLoadedBalancer()),
    JUMP_CONSISTENT_HASH(new JumpHashBalancer());

    private static final String NAMES =
            Arrays.stream(values())
                    .map(policy -> '"' + policy.wireName() + '"')
                    .collect(Collectors.joining(", "));

    private final Supplier<RegistrationBalancers> balancers;

    /** Creates a policy whose stateless balancer is shared by all registrations. */
    InvocationPolicy(Balancer shared) {
        var balancers = new RegistrationBalancers(this, shared, shared);
        this.balancers = () -> balancers;
    }

    InvocationPolicy(Supplier<Balancer> balancer) {
        this.balancers = () -> new RegistrationBalancers(this, balancer.get(), balancer.get());
    }

    /** Returns the value of the {@code invoke} option. */
    public String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the balancers for one registration. */
    public RegistrationBalancers balancers() {
        return balancers.get();
    }

    /** Returns whether callees are interchangeable, so that local ones may be preferred. */
    public boolean allowsAnyCallee() {
        return switch (this) {
            case SINGLE, FIRST, LAST, JUMP_CONSISTENT_HASH -> false;
            case RANDOM, ROUNDROBIN, LOAD, QUEUE_LEAST_LOADED, QUEUE_LEAST_LOADED_SAMPLE -> true;
        };
    }

    public static InvocationPolicy of(Dict options) {
        String invoke = options.string("invoke");
        if (invoke == null) {
            return SINGLE;
        }
        for (InvocationPolicy policy : values()) {
            if (policy.wireName().equals(invoke)) {
                return policy;
            }
        }
        throw new InvalidOptionException("invoke", invoke, "one of " + NAMES);
    }
}
