package io.patchbay.auth.ticket;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.PlainSecretExchange;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.auth.WampAuthMethod;

import org.osgi.service.component.annotations.Component;

/**
 * The {@code ticket} authentication method, in which the client presents a previously issued
 * ticket. Specification: "Ticket-based Authentication".
 */
@Component(immediate = true)
@WampAuthMethod(method = TicketAuth.NAME)
public final class TicketAuth implements AuthMethod {
    static final String NAME = "ticket";

    @Override
    public AuthExchange begin(AuthRequest request) {
        return PlainSecretExchange.forToken(request, TokenKind.TICKET, NAME);
    }
}
