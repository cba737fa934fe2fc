package io.patchbay.security.realm;

import io.patchbay.security.record.GrantRecord;
import io.patchbay.wamp.MatchPolicy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The grant that comes closest to allowing a request that no grant allows. Immutable.
 *
 * @param differences why it does not apply, as predicates of a sentence
 * @param commonLength the number of leading characters that its URI shares with the request's
 */
public record NearestGrant(
        GrantRecord grant, List<String> differences, int commonLength, boolean isOwn) {
    /** A grant that differs in the role, the permission and the URI is unrelated. */
    private static final int MAX_DIFFERENCES = 2;

    private static final Comparator<NearestGrant> DISTANCE =
            Comparator.<NearestGrant>comparingInt(nearest -> nearest.differences.size())
                    .thenComparingInt(nearest -> -nearest.commonLength)
                    .thenComparing(nearest -> !nearest.isOwn);

    /**
     * @param all the grants of the realm
     * @param own those that apply to the identity
     */
    static Optional<NearestGrant> find(
            Stream<CompiledGrant> all,
            Stream<CompiledGrant> own,
            String permission,
            RequestedUri request) {
        Set<GrantRecord> applicable = Collections.newSetFromMap(new IdentityHashMap<>());
        own.map(CompiledGrant::source).filter(Objects::nonNull).forEach(applicable::add);
        return all.filter(grant -> !grant.denies())
                .map(
                        grant ->
                                compare(
                                        grant,
                                        applicable.contains(grant.source()),
                                        permission,
                                        request))
                .filter(candidate -> candidate.differences.size() <= MAX_DIFFERENCES)
                .min(DISTANCE);
    }

    private static NearestGrant compare(
            CompiledGrant grant, boolean isOwn, String permission, RequestedUri request) {
        var differences = new ArrayList<String>();
        if (!isOwn) {
            differences.add("is for a role that the session does not have");
        }
        if (!grant.hasPermission(permission)) {
            differences.add("is for another permission");
        }
        if (!grant.decides(request)) {
            differences.add(
                    request.match() == MatchPolicy.EXACT
                            ? "does not match the URI"
                            : "does not cover the whole pattern");
        }
        return new NearestGrant(
                Objects.requireNonNull(grant.source()),
                differences,
                request.commonPrefixLength(grant),
                isOwn);
    }
}
