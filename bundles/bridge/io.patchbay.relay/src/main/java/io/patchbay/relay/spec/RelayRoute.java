package io.patchbay.relay.spec;

import static io.patchbay.support.spec.RecordBinder.require;

import io.patchbay.spi.realm.UriPatterns;
import io.patchbay.support.spec.WhenAbsent;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.util.Optional;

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
            Optional<MatchPolicy> match,
            @WhenAbsent("out") Direction direction,
            @WhenAbsent("dynamic") Mode registration)
            implements RelayRoute {
        public Procedure {
            requirePattern(uri, match.orElse(MatchPolicy.infer(uri)));
        }
    }

    /**
     * A route for events.
     *
     * @param retain whether forwarded events are retained on the destination router
     */
    record Topic(
            Uri uri,
            Optional<MatchPolicy> match,
            @WhenAbsent("out") Direction direction,
            @WhenAbsent("static") Mode subscription,
            @WhenAbsent("false") boolean retain)
            implements RelayRoute {
        public Topic {
            requirePattern(uri, match.orElse(MatchPolicy.infer(uri)));
        }
    }

    Uri uri();

    Optional<MatchPolicy> match();

    /** Returns the configured match policy, or else the one that the URI implies. */
    default MatchPolicy policy() {
        return match().orElseGet(() -> MatchPolicy.infer(uri()));
    }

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
        return switch (policy()) {
            case EXACT -> policy == MatchPolicy.EXACT && pattern.equals(uri());
            case PREFIX -> pattern.startsWith(uri());
            case WILDCARD -> policy != MatchPolicy.PREFIX && policy().matches(uri(), pattern);
        };
    }

    /** Returns whether there is a URI that both this route and the given pattern match. */
    default boolean overlaps(Uri pattern, MatchPolicy policy) {
        if (policy == MatchPolicy.EXACT) {
            return policy().matches(uri(), pattern);
        }
        return switch (policy()) {
            case EXACT -> policy.matches(pattern, uri());
            case PREFIX ->
                    policy == MatchPolicy.PREFIX
                            ? pattern.startsWith(uri()) || uri().startsWith(pattern)
                            : overlapsWildcard(pattern, uri(), policy());
            case WILDCARD -> overlapsWildcard(uri(), pattern, policy);
        };
    }

    private static boolean overlapsWildcard(Uri wildcard, Uri pattern, MatchPolicy policy) {
        String[] left = wildcard.toString().split("\\.", -1);
        String[] right = pattern.toString().split("\\.", -1);
        boolean isPrefix = policy == MatchPolicy.PREFIX;
        if (isPrefix ? right.length > left.length : right.length != left.length) {
            return false;
        }
        for (int i = 0; i < right.length; i++) {
            boolean isPartial = isPrefix && i == right.length - 1;
            boolean isMatch = isPartial ? left[i].startsWith(right[i]) : left[i].equals(right[i]);
            if (!isMatch && !left[i].isEmpty() && !right[i].isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private static void requirePattern(Uri uri, MatchPolicy match) {
        require(!uri.isReserved(), "uri", "a non-reserved URI or pattern");
        UriPatterns.findMistake(uri, match).ifPresent(expected -> require(false, "uri", expected));
    }
}
