package io.patchbay.core.remote;

import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.util.List;

/**
 * One node's registration or subscription under a URI.
 *
 * @param isRegistration {@code true} for a registration, {@code false} for a subscription
 * @param policy the invocation policy of a registration
 * @param count the number of callees, or 1 for any number of subscribers; 0 withdraws the route
 * @param registeredMicros the registration time of the callee that determines precedence
 * @param shardKeys the shard keys of the subscribers
 */
public record RouteEntry(
        boolean isRegistration,
        MatchPolicy match,
        Uri uri,
        InvocationPolicy policy,
        int count,
        long registeredMicros,
        List<String> shardKeys) {

    public static RouteEntry ofSubscription(
            MatchPolicy match, Uri topic, boolean hasSubscribers, List<String> shardKeys) {
        int count = hasSubscribers ? 1 : 0;
        return new RouteEntry(false, match, topic, InvocationPolicy.SINGLE, count, 0, shardKeys);
    }

    /** Returns an entry that withdraws this route. */
    public RouteEntry withdrawn() {
        return new RouteEntry(isRegistration, match, uri, policy, 0, 0, List.of());
    }
}
