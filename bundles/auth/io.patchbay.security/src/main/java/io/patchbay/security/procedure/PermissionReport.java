package io.patchbay.security.procedure;

import io.patchbay.api.session.Identity;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.realm.GrantEvaluation;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Builds the result of {@code bondy.rbac.explain}. */
record PermissionReport(
        StoredRealmSecurity security, String authid, String permission, Uri resource) {
    /** A refusal of what the grants allow. */
    record Objection(String reason, String message) {}

    Map<String, Object> userDisabled() {
        String message = "user '" + authid + "' is disabled";
        return result(false, "user_disabled", message, List.of(), List.of());
    }

    Map<String, Object> of(
            Identity identity,
            GrantEvaluation evaluation,
            Optional<Objection> objection,
            List<String> interceptors) {
        boolean isAllowed = evaluation.outcome().isAllowed() && objection.isEmpty();
        Map<String, Object> result =
                result(
                        isAllowed,
                        objection
                                .map(Objection::reason)
                                .orElse(evaluation.outcome().name().toLowerCase(Locale.ROOT)),
                        objection
                                .map(Objection::message)
                                .orElseGet(() -> evaluation.describe(permission, resource)),
                        security.effectiveRoles(identity),
                        evaluation.grants());
        if (evaluation.nearest() != null) {
            result.put("nearest", view(evaluation.nearest().grant()));
        }
        if (isAllowed && !interceptors.isEmpty()) {
            result.put("interceptors", interceptors);
            result.put(
                    "message",
                    result.get("message") + ", subject to the interceptors " + interceptors);
        }
        return result;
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
