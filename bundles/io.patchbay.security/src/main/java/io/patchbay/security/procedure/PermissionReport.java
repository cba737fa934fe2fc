package io.patchbay.security.procedure;

import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.realm.GrantEvaluation;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Builds the result of {@code bondy.rbac.explain}. */
record PermissionReport(
        StoredRealmSecurity security, String authid, String permission, Uri resource) {
    Map<String, Object> userDisabled() {
        String message = "user '" + authid + "' is disabled";
        return result(false, "user_disabled", message, List.of(), List.of());
    }

    /**
     * @param isAllowed the final decision, which includes any dynamic authorizers
     */
    Map<String, Object> of(GrantEvaluation evaluation, boolean isAllowed) {
        boolean isVetoed = evaluation.outcome().isAllowed() && !isAllowed;
        return result(
                isAllowed,
                isVetoed ? "authorizer" : evaluation.outcome().name().toLowerCase(Locale.ROOT),
                isVetoed
                        ? "the grants allow " + action() + ", but a dynamic authorizer does not"
                        : message(evaluation),
                evaluation.roles(),
                evaluation.grants());
    }

    private String message(GrantEvaluation evaluation) {
        return switch (evaluation.outcome()) {
            case SECURITY_DISABLED -> "security is disabled in this realm";
            case DENY_GRANT -> describe(evaluation.grants().getFirst()) + " denies " + action();
            case ALLOW_GRANT -> describe(evaluation.grants().getFirst()) + " allows " + action();
            case IMPLICIT_GRANT -> action() + " needs no grant";
            case NO_GRANT -> "no grant allows " + action() + " for '" + authid + "'";
        };
    }

    private String action() {
        return permission + " on '" + resource + "'";
    }

    private static String describe(GrantRecord grant) {
        return "the grant to %s on '%s' (%s)"
                .formatted(grant.role(), grant.uri(), grant.match().wireName());
    }

    private Map<String, Object> result(
            boolean isAllowed,
            String reason,
            String message,
            List<String> roles,
            List<GrantRecord> grants) {
        var result = new LinkedHashMap<String, Object>();
        result.put("allowed", isAllowed);
        result.put("reason", reason);
        result.put("message", message);
        result.put("roles", roles);
        result.put("grants", grants.stream().map(this::view).toList());
        return result;
    }

    /** Adds the realm that defines the grant, which may be the prototype. */
    private Map<String, Object> view(GrantRecord grant) {
        var view = new LinkedHashMap<>(GrantOperations.view(grant));
        view.put("realm", security.policy().definingRealm(grant).toString());
        return view;
    }
}
