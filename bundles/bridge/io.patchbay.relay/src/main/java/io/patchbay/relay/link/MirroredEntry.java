package io.patchbay.relay.link;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Optional;

/**
 * A registration or subscription held by other clients on one of the two routers.
 *
 * @param invoke the invocation policy; {@link #SINGLE} for a subscription
 */
record MirroredEntry(Key key, String invoke) {
    static final String SINGLE = "single";

    /** Identifies an entry within a router's registry. */
    record Key(Uri uri, MatchPolicy match) {
        @Override
        public String toString() {
            return uri + (match == MatchPolicy.EXACT ? "" : " (" + match.wireName() + ")");
        }
    }

    /** Reads the details that the meta API returns, unless they describe no known kind of entry. */
    static Optional<MirroredEntry> parse(Map<?, ?> details) {
        String match = textOrDefault(details.get("match"), MatchPolicy.EXACT.wireName());
        String invoke = textOrDefault(details.get("invoke"), SINGLE);
        for (MatchPolicy policy : MatchPolicy.values()) {
            if (policy.wireName().equals(match) && details.get("uri") instanceof String uri) {
                return Optional.of(new MirroredEntry(new Key(Uri.of(uri), policy), invoke));
            }
        }
        return Optional.empty();
    }

    /** Nexus reports an option that the client omitted as an empty string. */
    private static String textOrDefault(@Nullable Object value, String byDefault) {
        return value instanceof String text && !text.isEmpty() ? text : byDefault;
    }
}
