package io.patchbay.auth.password;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.PlainSecretExchange;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.WampAuthMethod;

import org.osgi.service.component.annotations.Component;

import java.util.Set;

/**
 * The {@code password} authentication method. The client sends its password in clear text, so the
 * connection should use TLS.
 */
@Component(immediate = true)
@WampAuthMethod(method = "password")
public final class PasswordAuth implements AuthMethod {
    @Override
    public Set<CredentialType> requiredCredentials() {
        return Set.of(CredentialType.PASSWORD);
    }

    @Override
    public AuthExchange begin(AuthRequest request) {
        Principal principal = request.principal();
        return new PlainSecretExchange(
                password ->
                        principal
                                .verifyPassword(password)
                                .thenApply(valid -> outcome(valid, principal)));
    }

    private static AuthOutcome outcome(boolean valid, Principal user) {
        return AuthOutcome.of(valid, user, CredentialType.PASSWORD, user.identity("password"));
    }
}
