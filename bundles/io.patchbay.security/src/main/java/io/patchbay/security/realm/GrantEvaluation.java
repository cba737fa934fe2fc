package io.patchbay.security.realm;

import io.patchbay.security.record.GrantRecord;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * How a realm's grants decide one permission of one identity. Immutable.
 *
 * @param roles the active groups of the identity, including their ancestors
 * @param grants the stored grants that match, with denials first
 */
public record GrantEvaluation(Outcome outcome, List<String> roles, List<GrantRecord> grants) {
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

    static GrantEvaluation of(boolean isSecured, List<String> roles, List<CompiledGrant> matching) {
        if (!isSecured) {
            return new GrantEvaluation(Outcome.SECURITY_DISABLED, roles, List.of());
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
        return new GrantEvaluation(outcome, roles, stored);
    }
}
