package io.patchbay.relay.spec;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

/**
 * A pattern of procedures or topics that a relay forwards.
 *
 * @param isOutbound whether local procedures or topics are available to remote clients
 * @param isInbound whether remote procedures or topics are available to local clients
 * @param isStatic whether the whole pattern is always forwarded, instead of only the URIs that
 *     clients have registered or subscribed to
 * @param isRetained whether forwarded events are retained on the destination router
 */
public record RelayRoute(
        Uri uri,
        MatchPolicy match,
        boolean isOutbound,
        boolean isInbound,
        boolean isStatic,
        boolean isRetained) {

    /** Returns whether this route matches every URI that the given pattern matches. */
    public boolean covers(Uri pattern, MatchPolicy policy) {
        return switch (match) {
            case EXACT -> policy == MatchPolicy.EXACT && pattern.equals(uri);
            case PREFIX -> pattern.startsWith(uri);
            case WILDCARD -> policy != MatchPolicy.PREFIX && match.matches(uri, pattern);
        };
    }
}
