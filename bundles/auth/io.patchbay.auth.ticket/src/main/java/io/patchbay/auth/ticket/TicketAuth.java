package io.patchbay.auth.ticket;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.PlainSecretExchange;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.auth.WampAuthMethod;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.spi.token.TokenVerifier;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Component;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The {@code ticket} authentication method, in which the client presents a previously issued
 * ticket. Specification: "Ticket-based Authentication".
 */
@Component(immediate = true)
@WampAuthMethod(method = TicketAuth.NAME)
public final class TicketAuth implements AuthMethod, TokenVerifier {
    static final String NAME = "ticket";

    @Override
    public AuthExchange begin(AuthRequest request) {
        Principal principal = request.principal();
        if (!request.details().has("authid") && !principal.isDynamic()) {
            throw new InvalidOptionException("authid", null, "a username");
        }
        return new PlainSecretExchange(
                token -> principal.verifyToken(kind(), token, NAME).thenApply(AuthOutcome::of));
    }

    @Override
    public TokenKind kind() {
        return TokenKind.TICKET;
    }

    @Override
    public CompletionStage<Optional<TokenSubject>> verify(
            TokenAuthority authority, Uri realm, String token) {
        return new TicketVerifier(authority).holder(realm, token);
    }
}
