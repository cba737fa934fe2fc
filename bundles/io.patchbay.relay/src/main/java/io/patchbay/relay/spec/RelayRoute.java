package io.patchbay.relay.spec;

import static io.patchbay.support.spec.RecordBinder.require;

import io.patchbay.support.spec.WhenAbsent;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

/** A pattern of procedures or topics that a relay forwards. */
public sealed interface RelayRoute {
    /** {@code OUT} offers local procedures or topics to remote clients; {@code IN} the reverse. */
    enum Direction {
        OUT,
        IN,
        BOTH
    }

    /**
     * {@code STATIC} always forwards the whole pattern; {@code DYNAMIC} only the URIs that clients
     * have registered or subscribed to.
     */
    enum Mode {
        STATIC,
        DYNAMIC
    }

    /** A route for calls. */
    record Procedure(
            Uri uri,
            @WhenAbsent("exact") MatchPolicy match,
            @WhenAbsent("out") Direction direction,
            @WhenAbsent("dynamic") Mode registration)
            implements RelayRoute {
        public Procedure {
            requirePattern(uri);
        }
    }

    /**
     * A route for events.
     *
     * @param retain whether forwarded events are retained on the destination router
     */
    record Topic(
            Uri uri,
            @WhenAbsent("exact") MatchPolicy match,
            @WhenAbsent("out") Direction direction,
            @WhenAbsent("static") Mode subscription,
            @WhenAbsent("false") boolean retain)
            implements RelayRoute {
        public Topic {
            requirePattern(uri);
        }
    }

    Uri uri();

    MatchPolicy match();

    Direction direction();

    /** Returns whether the route's mode is {@link Mode#STATIC}. */
    default boolean isStatic() {
        return switch (this) {
            case Procedure procedure -> procedure.registration == Mode.STATIC;
            case Topic topic -> topic.subscription == Mode.STATIC;
        };
    }

    /** Returns whether this route matches every URI that the given pattern matches. */
    default boolean covers(Uri pattern, MatchPolicy policy) {
        return switch (match()) {
            case EXACT -> policy == MatchPolicy.EXACT && pattern.equals(uri());
            case PREFIX -> pattern.startsWith(uri());
            case WILDCARD -> policy != MatchPolicy.PREFIX && match().matches(uri(), pattern);
        };
    }

    private static void requirePattern(Uri uri) {
        boolean isValid = uri.isValidPattern(UriRule.LOOSE) && !uri.isReserved();
        require(isValid, "uri", "a valid, non-reserved URI or pattern");
    }
}
