package io.patchbay.security.authentication;

import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.realm.EffectiveRealmPolicy;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.wamp.Dict;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Selects the offered method that is most likely to succeed. It never sees the claimed user, so the
 * selection cannot reveal whether that user exists. Thread-safe.
 */
record MethodSelector(
        StoredRealmSecurity security, EffectiveRealmPolicy policy, ConnectionInfo connection) {
    private static final String CRYPTOSIGN = "cryptosign";
    private static final Set<String> PASSWORD_METHODS = Set.of("password", "wampcra", "wamp-scram");

    CompletionStage<String> select(List<String> methods, Dict details) {
        List<String> others = methods.stream().filter(name -> !name.equals(CRYPTOSIGN)).toList();
        boolean dependsOnKey =
                methods.contains(CRYPTOSIGN)
                        && others.stream().anyMatch(name -> !name.equals(PrincipalNames.ANONYMOUS))
                        && policy.authenticator(CRYPTOSIGN, connection).isEmpty();
        if (!dependsOnKey) {
            return CompletableFuture.completedStage(preferred(methods));
        }
        if (!(details.dict("authextra").get("pubkey") instanceof String key)) {
            return CompletableFuture.completedStage(preferred(others));
        }
        return security.keyOwners(key)
                .thenApply(
                        owners ->
                                owners.stream().anyMatch(this::mayUseKey)
                                        ? preferredWithKey(methods)
                                        : preferred(others));
    }

    private boolean mayUseKey(String username) {
        return policy.sources(connection).allows(CRYPTOSIGN, username);
    }

    /** The owner of the key may have no password. */
    private String preferredWithKey(List<String> methods) {
        String method = preferred(methods);
        return checksPassword(method) ? CRYPTOSIGN : method;
    }

    /** Returns the first method, unless only some users may use it and all may use a password. */
    private String preferred(List<String> methods) {
        String first = methods.getFirst();
        if (first.equals(PrincipalNames.ANONYMOUS)
                || first.equals(CRYPTOSIGN)
                || isOpenToAll(first)) {
            return first;
        }
        return methods.stream()
                .filter(this::checksPassword)
                .filter(this::isOpenToAll)
                .findFirst()
                .orElse(first);
    }

    private boolean isOpenToAll(String method) {
        return policy.sources(connection).allows(method, PrincipalNames.ALL);
    }

    private boolean checksPassword(String method) {
        return PASSWORD_METHODS.contains(method)
                || (method.equals("ticket") && policy.acceptsStaticTickets());
    }
}
