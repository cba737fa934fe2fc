package io.patchbay.auth.jwt;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.PlainSecretExchange;
import io.patchbay.api.auth.WampAuthMethod;

import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * The {@code jwt} authentication method, in which the client presents a token from an external
 * issuer that the realm trusts.
 */
@Component(immediate = true)
@WampAuthMethod(method = JwtAuth.NAME)
public final class JwtAuth implements AuthMethod {
    static final String NAME = "jwt";

    /** Sufficient for a thousand directory groups. */
    private static final int MAX_TOKEN_LENGTH = 64 << 10;

    private final Set<JwtIssuer> issuers = new CopyOnWriteArraySet<>();

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addIssuer(JwtIssuer issuer) {
        issuers.add(issuer);
    }

    void removeIssuer(JwtIssuer issuer) {
        issuers.remove(issuer);
    }

    @Override
    public AuthExchange begin(AuthRequest request) {
        return new PlainSecretExchange(token -> verify(request, token));
    }

    private CompletionStage<AuthOutcome> verify(AuthRequest request, String token) {
        List<JwtIssuer> trusted =
                issuers.stream().filter(issuer -> issuer.isTrustedBy(request.realm())).toList();
        if (trusted.isEmpty()) {
            return reject("the realm trusts no issuer");
        }
        if (token.length() > MAX_TOKEN_LENGTH) {
            return reject("the token is longer than " + MAX_TOKEN_LENGTH + " characters");
        }
        String name = JwtSubjectResolver.unverifiedIssuer(token).orElse(null);
        if (name == null) {
            return reject("the token is not a signed JWT, or the claim 'iss' is missing");
        }
        return trusted.stream()
                .filter(issuer -> issuer.isNamed(name))
                .findFirst()
                .map(issuer -> issuer.verify(request, token))
                .orElseGet(
                        () ->
                                reject(
                                        "the claim 'iss' names no issuer that the realm trusts: "
                                                + name));
    }

    private static CompletionStage<AuthOutcome> reject(String reason) {
        return CompletableFuture.completedStage(new AuthOutcome.Rejected(reason));
    }
}
