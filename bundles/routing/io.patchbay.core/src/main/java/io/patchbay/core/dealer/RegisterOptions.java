package io.patchbay.core.dealer;

import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.MatchPolicy;

/**
 * Parsed {@code REGISTER.Options}. Immutable.
 *
 * @param policy the invocation policy
 * @param disclosesCaller whether the callee requests caller disclosure
 * @param disclosesSession whether the callee requests the caller's full session details
 * @param forwardsTimeout whether the callee enforces call timeouts itself
 * @param isRelay whether the callee receives the routing options of calls
 * @param isForced whether to replace a conflicting registration
 * @param concurrency the maximum number of concurrent calls, or 0 for no limit
 */
record RegisterOptions(
        MatchPolicy match,
        InvocationPolicy policy,
        boolean disclosesCaller,
        boolean disclosesSession,
        boolean forwardsTimeout,
        boolean isRelay,
        boolean isForced,
        int concurrency) {

    static RegisterOptions of(Dict options) {
        return new RegisterOptions(
                MatchPolicy.of(options),
                InvocationPolicy.of(options),
                options.bool("disclose_caller", false),
                options.bool("_disclose_session_info", false),
                options.bool("forward_timeout", false),
                options.bool(RelayOptions.REQUEST, false),
                options.bool("force_reregister", false),
                concurrency(options));
    }

    /** Returns a copy that does not replace a conflicting registration. */
    RegisterOptions unforced() {
        return new RegisterOptions(
                match,
                policy,
                disclosesCaller,
                disclosesSession,
                forwardsTimeout,
                isRelay,
                false,
                concurrency);
    }

    private static int concurrency(Dict options) {
        long calls = options.integer("concurrency", 0);
        if (calls < 1 && options.has("concurrency")) {
            throw new InvalidOptionException("concurrency", calls, "a positive integer");
        }
        return (int) Math.min(calls, Integer.MAX_VALUE);
    }
}
