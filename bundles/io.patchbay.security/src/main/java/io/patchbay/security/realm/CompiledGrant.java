package io.patchbay.security.realm;

import io.patchbay.api.permission.Action;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A grant that allows or denies permissions on a URI pattern.
 *
 * @param actions a bit mask indexed by {@link io.patchbay.api.permission.Action#ordinal}
 * @param customPermissions the permissions that do not correspond to an action
 * @param source the stored grant, or {@code null} for an implicit one
 */
record CompiledGrant(
        boolean denies,
        int actions,
        Set<String> customPermissions,
        Uri uri,
        MatchPolicy match,
        @Nullable GrantRecord source) {
    private static final int CALL = 1 << Action.CALL.ordinal();

    /** Grants that allow every session to ping the router unless that is explicitly denied. */
    static final List<CompiledGrant> IMPLICIT_GRANTS =
            Stream.of("bondy.ping", "com.bondy.ping", "com.leapsight.bondy.ping")
                    .map(uri -> new CompiledGrant(false, CALL, Uri.of(uri), MatchPolicy.EXACT))
                    .toList();

    CompiledGrant(boolean denies, int actions, Uri uri, MatchPolicy match) {
        this(denies, actions, Set.of(), uri, match, null);
    }

    static CompiledGrant of(GrantRecord record) {
        return new CompiledGrant(
                record.denies(),
                record.actions(),
                record.customPermissions(),
                record.uri(),
                record.match(),
                record);
    }

    /** Returns whether this grant allows all, or denies any, of the URIs that a pattern matches. */
    boolean decides(String permission, Uri pattern, MatchPolicy policy) {
        boolean hasPermission =
                GrantRecord.action(permission)
                        .map(action -> (actions & 1 << action.ordinal()) != 0)
                        .orElseGet(() -> customPermissions.contains(permission));
        return hasPermission && (denies ? intersects(pattern, policy) : covers(pattern, policy));
    }

    boolean covers(Uri candidate) {
        return match.matches(uri, candidate);
    }

    /** Returns whether this grant applies to every URI that the pattern matches. */
    boolean covers(Uri pattern, MatchPolicy policy) {
        return switch (policy) {
            case EXACT -> covers(pattern);
            case PREFIX -> match == MatchPolicy.PREFIX && pattern.startsWith(uri);
            case WILDCARD ->
                    switch (match) {
                        case EXACT -> pattern.isValid(UriRule.LOOSE) && pattern.equals(uri);
                        case PREFIX -> literalPrefix(pattern.toString()).startsWith(uri.toString());
                        case WILDCARD -> covers(pattern);
                    };
        };
    }

    /** Returns the prefix shared by all URIs that a wildcard pattern matches. */
    private static String literalPrefix(String pattern) {
        if (pattern.isEmpty() || pattern.startsWith(".")) {
            return "";
        }
        int wildcard = pattern.indexOf("..");
        return wildcard < 0 ? pattern : pattern.substring(0, wildcard + 1);
    }

    /** Returns whether this grant applies to any URI that the pattern matches. */
    boolean intersects(Uri pattern, MatchPolicy policy) {
        return switch (match) {
            case EXACT -> policy.matches(pattern, uri);
            case PREFIX ->
                    policy == MatchPolicy.WILDCARD
                            ? prefixIntersectsWildcard(uri.toString(), pattern.toString())
                            : pattern.startsWith(uri) || policy.matches(pattern, uri);
            case WILDCARD ->
                    switch (policy) {
                        case EXACT -> covers(pattern);
                        case PREFIX -> prefixIntersectsWildcard(pattern.toString(), uri.toString());
                        case WILDCARD -> wildcardsIntersect(split(uri), split(pattern));
                    };
        };
    }

    /** Returns whether any URI matches both the prefix and the wildcard pattern. */
    private static boolean prefixIntersectsWildcard(String prefix, String pattern) {
        String[] prefixComponents = prefix.split("\\.", -1);
        String[] components = pattern.split("\\.", -1);
        if (prefixComponents.length > components.length) {
            return false;
        }
        int last = prefixComponents.length - 1;
        for (int i = 0; i < last; i++) {
            if (prefixComponents[i].isEmpty()
                    || !(components[i].isEmpty() || components[i].equals(prefixComponents[i]))) {
                return false;
            }
        }
        return components[last].isEmpty() || components[last].startsWith(prefixComponents[last]);
    }

    private static String[] split(Uri pattern) {
        return pattern.toString().split("\\.", -1);
    }

    private static boolean wildcardsIntersect(String[] first, String[] second) {
        if (first.length != second.length) {
            return false;
        }
        for (int i = 0; i < first.length; i++) {
            if (!first[i].isEmpty() && !second[i].isEmpty() && !first[i].equals(second[i])) {
                return false;
            }
        }
        return true;
    }
}
