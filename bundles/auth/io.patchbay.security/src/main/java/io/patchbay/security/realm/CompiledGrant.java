package io.patchbay.security.realm;

import io.patchbay.api.permission.Action;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.NamePattern;
import io.patchbay.spi.realm.UriPatterns;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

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
 * @param named the pattern if it has a placeholder (see {@link RequestedUri}), otherwise {@code
 *     null}
 */
record CompiledGrant(
        boolean denies,
        int actions,
        Set<String> customPermissions,
        Uri uri,
        MatchPolicy match,
        @Nullable GrantRecord source,
        @Nullable NamePattern named) {
    private static final int CALL = 1 << Action.CALL.ordinal();

    /** Grants that allow every session to ping the router unless that is explicitly denied. */
    static final List<CompiledGrant> IMPLICIT_GRANTS =
            Stream.of("bondy.ping", "com.bondy.ping", "com.leapsight.bondy.ping")
                    .map(uri -> new CompiledGrant(false, CALL, Uri.of(uri), MatchPolicy.EXACT))
                    .toList();

    CompiledGrant(boolean denies, int actions, Uri uri, MatchPolicy match) {
        this(denies, actions, Set.of(), uri, match, null, null);
    }

    static CompiledGrant of(GrantRecord record) {
        return new CompiledGrant(
                record.denies(),
                record.actions(),
                record.customPermissions(),
                record.uri(),
                record.match(),
                record,
                NamePattern.of(record.uri(), record.match()).orElse(null));
    }

    /** Returns whether this grant allows all, or denies any, of the URIs that a request matches. */
    boolean decides(RequestedUri request) {
        Uri pattern = request.forGrant(this);
        return denies ? intersects(pattern, request.match()) : covers(pattern, request.match());
    }

    boolean hasPermission(String permission) {
        return GrantRecord.action(permission)
                .map(action -> (actions & 1 << action.ordinal()) != 0)
                .orElseGet(() -> customPermissions.contains(permission));
    }

    boolean covers(Uri candidate) {
        return match.matches(uri, candidate);
    }

    /** Returns whether this grant applies to every URI that the pattern matches. */
    boolean covers(Uri pattern, MatchPolicy policy) {
        return UriPatterns.covers(match, uri, policy, pattern);
    }

    /** Returns whether this grant applies to any URI that the pattern matches. */
    boolean intersects(Uri pattern, MatchPolicy policy) {
        return switch (match) {
            case EXACT -> policy.matches(pattern, uri);
            case PREFIX ->
                    policy == MatchPolicy.WILDCARD
                            ? intersectsWildcard(uri, match, pattern)
                            : pattern.startsWith(uri) || policy.matches(pattern, uri);
            case WILDCARD ->
                    policy == MatchPolicy.EXACT
                            ? covers(pattern)
                            : intersectsWildcard(pattern, policy, uri);
        };
    }

    /**
     * Returns whether any URI matches both a prefix or wildcard pattern and a wildcard pattern.
     * Stops at the first difference, because a request is compared with every denial.
     */
    private static boolean intersectsWildcard(Uri pattern, MatchPolicy policy, Uri wildcard) {
        String first = pattern.toString();
        String second = wildcard.toString();
        boolean isPrefix = policy == MatchPolicy.PREFIX;
        for (int i = 0, j = 0; ; ) {
            int length = componentLength(first, i);
            int otherLength = componentLength(second, j);
            boolean isLast = i + length == first.length();
            boolean isOtherLast = j + otherLength == second.length();
            if (isPrefix && isLast) {
                return otherLength == 0 || first.regionMatches(i, second, j, length);
            }
            boolean isEqual = length == otherLength && first.regionMatches(i, second, j, length);
            boolean isCompatible = length == 0 ? !isPrefix : otherLength == 0 || isEqual;
            if (!isCompatible || isLast || isOtherLast) {
                return isCompatible && isLast && isOtherLast;
            }
            i += length + 1;
            j += otherLength + 1;
        }
    }

    private static int componentLength(String pattern, int start) {
        int dot = pattern.indexOf('.', start);
        return (dot < 0 ? pattern.length() : dot) - start;
    }
}
