package io.patchbay.security.realm;

import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.NamePattern;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * How a realm's grants decide one permission of one identity. Immutable.
 *
 * @param grants the stored grants that match, with denials first
 * @param nearest the grant that comes closest if none matches, or {@code null}
 * @param user the URI component that replaces {@code {authid}}, or an empty string if no such grant
 *     applies to the identity
 */
public record GrantEvaluation(
        Outcome outcome, List<GrantRecord> grants, @Nullable NearestGrant nearest, String user) {
    /** The rule that decides. */
    public enum Outcome {
        SECURITY_DISABLED,
        DENY_GRANT,
        ALLOW_GRANT,
        IMPLICIT_GRANT,
        NO_GRANT;

        public boolean isAllowed() {
            return this != DENY_GRANT && this != NO_GRANT;
        }
    }

    static GrantEvaluation of(boolean isSecured, List<CompiledGrant> matching, String user) {
        if (!isSecured) {
            return new GrantEvaluation(Outcome.SECURITY_DISABLED, List.of(), null, user);
        }
        List<GrantRecord> stored =
                matching.stream()
                        .map(CompiledGrant::source)
                        .filter(Objects::nonNull)
                        .distinct()
                        .sorted(Comparator.comparing(grant -> !grant.denies()))
                        .toList();
        Outcome outcome;
        if (stored.isEmpty()) {
            outcome = matching.isEmpty() ? Outcome.NO_GRANT : Outcome.IMPLICIT_GRANT;
        } else {
            outcome = stored.getFirst().denies() ? Outcome.DENY_GRANT : Outcome.ALLOW_GRANT;
        }
        return new GrantEvaluation(outcome, stored, null, user);
    }

    /** Returns a sentence for operators about the request that was evaluated. */
    public String describe(String permission, Uri uri) {
        String action = permission + " on '" + uri + "'";
        return switch (outcome) {
            case SECURITY_DISABLED -> "security is disabled in this realm";
            case DENY_GRANT -> describe(grants.getFirst()) + " denies " + action;
            case ALLOW_GRANT -> describe(grants.getFirst()) + " allows " + action;
            case IMPLICIT_GRANT -> action + " needs no grant";
            case NO_GRANT -> "no grant allows " + action + describeNearest();
        };
    }

    private String describeNearest() {
        return nearest == null
                ? ""
                : "; the nearest is %s with %s, which %s"
                        .formatted(
                                describe(nearest.grant()),
                                String.join(",", nearest.grant().permissions()),
                                String.join(" and ", nearest.differences()));
    }

    private String describe(GrantRecord grant) {
        String expansion =
                NamePattern.of(grant.uri(), grant.match())
                        .filter(pattern -> !pattern.isPerGroup() && !user.isEmpty())
                        .map(pattern -> ", here '" + pattern.expand(user) + "'")
                        .orElse("");
        return "the grant to %s on '%s' (%s%s)"
                .formatted(grant.role(), grant.uri(), grant.match().wireName(), expansion);
    }
}
