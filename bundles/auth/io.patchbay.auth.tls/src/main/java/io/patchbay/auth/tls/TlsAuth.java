package io.patchbay.auth.tls;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.WampAuthMethod;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.format.LetterCase;

import org.osgi.service.component.annotations.Component;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * The {@code tls} authentication method, which identifies the user by the TLS client certificate.
 * The listener validates the certificate ({@code tls.client.ca.file}).
 */
@Component(immediate = true)
@WampAuthMethod(method = "tls")
public final class TlsAuth implements AuthMethod {
    @Override
    public AuthExchange begin(AuthRequest request) {
        return AuthExchange.completed(outcome(request));
    }

    private static AuthOutcome outcome(AuthRequest request) {
        List<X509Certificate> chain = request.connection().peerCertificates();
        if (chain.isEmpty()) {
            return new AuthOutcome.Rejected();
        }
        if (request.principal().isDynamic()) {
            return new AuthOutcome.Accepted(request.principal().identity("tls"));
        }
        return selectUsername(CertificateNames.of(chain.get(0)), request)
                .<AuthOutcome>map(name -> new AuthOutcome.Accepted(Identity.ofUser(name, "tls")))
                .orElseGet(AuthOutcome.Rejected::new);
    }

    /**
     * Returns the requested username if the certificate contains it, or the certificate's first
     * name if HELLO has no authid.
     */
    private static Optional<String> selectUsername(List<String> names, AuthRequest request) {
        if (!request.details().has("authid")) {
            return names.stream().findFirst();
        }
        String username = request.principal().username();
        return names.stream().anyMatch(name -> LetterCase.lower(name).equals(username))
                ? Optional.of(username)
                : Optional.empty();
    }
}
