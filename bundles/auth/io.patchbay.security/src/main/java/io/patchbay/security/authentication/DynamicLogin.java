package io.patchbay.security.authentication;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.dynamic.DynamicAuthResult;
import io.patchbay.security.dynamic.DynamicAuthenticator;
import io.patchbay.security.dynamic.TransportDetails;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.AuthenticatorConfig;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** One client's authentication by a dynamic authenticator. Thread-safe. */
final class DynamicLogin {
    private final DynamicAuthenticator authenticator;
    private final StoredRealmSecurity security;
    private final AuthenticatorConfig config;
    private final String method;
    private final DynamicAuthenticator.Request request;
    private volatile Optional<DynamicAuthResult> result = Optional.empty();

    DynamicLogin(
            DynamicAuthenticator authenticator,
            StoredRealmSecurity security,
            AuthenticatorConfig config,
            String method,
            DynamicAuthenticator.Request request) {
        this.authenticator = authenticator;
        this.security = security;
        this.config = config;
        this.method = method;
        this.request = request;
    }

    /**
     * Builds the authenticator's arguments. An anonymous client gets a random authid, whichever it
     * claims.
     *
     * @param session the ID that the session will have
     * @param claimed {@code HELLO.Details}
     */
    static DynamicAuthenticator.Request request(
            Uri realm,
            String method,
            long session,
            Dict claimed,
            boolean isRealmRequested,
            ConnectionInfo connection) {
        var details = new LinkedHashMap<String, @Nullable Object>();
        details.put("authmethod", method);
        details.put("session", session);
        details.put("authid", claimed.string("authid"));
        details.put("authrole", claimed.string("authrole"));
        details.put("authextra", claimed.dict("authextra").asMap());
        details.put("transport", TransportDetails.of(connection));
        String authid =
                method.equals(PrincipalNames.ANONYMOUS)
                        ? UUID.randomUUID().toString()
                        : claimed.string("authid");
        return new DynamicAuthenticator.Request(realm, isRealmRequested, authid, details);
    }

    /** Calls the authenticator before the client is challenged. */
    CompletionStage<Optional<DynamicAuthResult>> authenticate() {
        return call(request);
    }

    /** Calls the authenticator with the client's ticket or password. */
    CompletionStage<Optional<Identity>> verify(String secret) {
        return call(request.with(method, secret))
                .thenApply(response -> response.map(accepted -> accepted.identity(method)));
    }

    private CompletionStage<Optional<DynamicAuthResult>> call(
            DynamicAuthenticator.Request arguments) {
        return authenticator
                .authenticate(security.authenticatorHost(config).orElse(null), config, arguments)
                .thenApply(
                        response -> {
                            result = response;
                            return response;
                        });
    }

    /** Returns the authenticator's result, or empty if it has not accepted the client. */
    Optional<DynamicAuthResult> result() {
        return result;
    }

    /**
     * Returns whether the client chose the name of an external identity, or of a stored user that
     * has credentials of its own. The authenticator can assign such a name by returning it.
     */
    boolean usurpsName(StoredRealmSecurity realm) {
        String name =
                result.filter(accepted -> !accepted.isAuthidAssigned())
                        .map(DynamicAuthResult::authid)
                        .orElse(null);
        if (name == null) {
            return false;
        }
        return ExternalIds.isExternal(name)
                || (config.allowsStoredUsers()
                        && realm.account(name).filter(DynamicLogin::hasCredentials).isPresent());
    }

    private static boolean hasCredentials(Account account) {
        return !account.credentialOwner().passwordHash().isEmpty()
                || !account.credentialOwner().authorizedKeys().isEmpty()
                || account.user().aliases().stream().anyMatch(ExternalIds::isExternal);
    }

    /** Returns the realm to which the client was assigned, if it is not the requested one. */
    Optional<Uri> otherRealm() {
        return result.map(DynamicAuthResult::realm).filter(realm -> !realm.equals(security.uri()));
    }

    /** Returns the given realm if it trusts this authenticator, and logs a warning otherwise. */
    Optional<StoredRealmSecurity> redirectTarget(Uri realm) {
        Optional<StoredRealmSecurity> target = security.redirectTarget(realm, method, config);
        if (target.isEmpty()) {
            authenticator.warn(
                    security.uri(),
                    config,
                    "the returned realm does not exist or does not use this authenticator");
        }
        return target;
    }
}
