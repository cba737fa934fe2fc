package io.patchbay.auth.cookie;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.PlainSecretExchange;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.auth.WampAuthMethod;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Component;

import java.util.Locale;
import java.util.concurrent.CompletionStage;

/**
 * The {@code cookie} authentication method. Verifies the ticket in a cookie that was sent when the
 * connection was opened. There is no challenge, so a page can use the cookie without being able to
 * read it.
 */
@Component(immediate = true)
@WampAuthMethod(method = CookieAuth.NAME)
public final class CookieAuth implements AuthMethod {
    static final String NAME = "cookie";

    @Override
    public boolean supports(Uri realm, ConnectionInfo connection) {
        return connection.cookies().containsKey(cookieName(realm));
    }

    private static String cookieName(Uri realm) {
        return ConnectionInfo.COOKIE_PREFIX + "ticket_" + realm.toString().toLowerCase(Locale.ROOT);
    }

    @Override
    public AuthExchange begin(AuthRequest request) {
        String ticket =
                request.connection().cookies().getOrDefault(cookieName(request.realm()), "");
        return () -> verify(request, ticket);
    }

    /** The cookies of an open connection cannot change, so the client presents the new ticket. */
    @Override
    public AuthExchange beginRenewal(AuthRequest request) {
        return new PlainSecretExchange(ticket -> verify(request, ticket));
    }

    private static CompletionStage<AuthOutcome> verify(AuthRequest request, String ticket) {
        return request.principal()
                .verifyToken(TokenKind.TICKET, ticket, NAME)
                .thenApply(AuthOutcome::of);
    }
}
