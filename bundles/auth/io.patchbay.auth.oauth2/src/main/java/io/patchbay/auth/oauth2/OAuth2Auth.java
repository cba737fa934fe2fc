package io.patchbay.auth.oauth2;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.PlainSecretExchange;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.auth.WampAuthMethod;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.spi.token.TokenVerifier;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Component;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The {@code oauth2} authentication method, in which the client presents an access token that the
 * realm issued for the user. HELLO needs no {@code authid}, because a client of the authorization
 * code flow does not know the name of its user.
 */
@Component(immediate = true)
@WampAuthMethod(method = OAuth2Auth.NAME)
public final class OAuth2Auth implements AuthMethod, TokenVerifier {
    static final String NAME = "oauth2";

    @Override
    public AuthExchange begin(AuthRequest request) {
        return new PlainSecretExchange(
                token ->
                        request.principal()
                                .verifyToken(TokenKind.ACCESS_TOKEN, token, NAME)
                                .thenApply(AuthOutcome::of));
    }

    @Override
    public TokenKind kind() {
        return TokenKind.ACCESS_TOKEN;
    }

    @Override
    public CompletionStage<Optional<TokenSubject>> verify(
            TokenAuthority authority, Uri realm, String token) {
        return new OAuthTokenVerifier(authority).subject(realm, token);
    }
}
