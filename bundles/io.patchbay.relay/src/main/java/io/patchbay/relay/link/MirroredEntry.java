package io.patchbay.relay.link;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.util.Map;

/**
 * A registration or subscription held by other clients on one of the two routers.
 *
 * @param invoke the invocation policy, or an empty string for a subscription
 */
record MirroredEntry(Uri uri, MatchPolicy match, String invoke) {
    /** Creates an entry from the details returned by the meta API. */
    static MirroredEntry of(Map<?, ?> map) {
        Dict details = Dict.copyOf(map);
        return new MirroredEntry(
                Uri.of(details.string("uri", "")),
                MatchPolicy.of(details),
                details.string("invoke", ""));
    }

    /** Identifies an entry within a router's registry. */
    record Key(Uri uri, MatchPolicy match) {}

    Key key() {
        return new Key(uri, match);
    }

    @Override
    public String toString() {
        return uri + (match == MatchPolicy.EXACT ? "" : " (" + match.wireName() + ")");
    }
}
