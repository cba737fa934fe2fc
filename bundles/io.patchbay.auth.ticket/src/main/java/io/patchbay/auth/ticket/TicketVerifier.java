package io.patchbay.auth.ticket;

import io.patchbay.api.session.Authentication;
import io.patchbay.spi.token.TokenAccount;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.spi.token.TokenBinding;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.wamp.Uri;

import java.util.Objects;
import java.util.Optional;

/** Verifies tickets. One that is not stored is invalid. Thread-safe and non-blocking. */
record TicketVerifier(TokenAuthority authority) {

    /** Returns the claims of a ticket, or empty if it is not valid in the realm. */
    Optional<Ticket> claims(Uri realm, String token) {
        return parse(token).filter(ticket -> holder(realm, ticket).isPresent());
    }

    /** Returns the holder of a ticket, or empty if it is not valid in the realm. */
    Optional<TokenSubject> holder(Uri realm, String token) {
        return parse(token).flatMap(ticket -> holder(realm, ticket));
    }

    private Optional<TokenSubject> holder(Uri realm, Ticket ticket) {
        return authority
                .records()
                .find(ticket.key(), StoredTicket::read)
                .filter(stored -> stored.ticket().equals(ticket))
                .flatMap(
                        stored ->
                                ticket.roles().isEmpty()
                                        ? realmUser(realm, ticket, stored.binding())
                                        : federatedUser(realm, ticket));
    }

    private Optional<Ticket> parse(String token) {
        return authority
                .verify(token, "authrealm", Ticket::read)
                .filter(ticket -> authority.now() < ticket.expiresAt());
    }

    private Optional<TokenSubject> federatedUser(Uri realm, Ticket ticket) {
        Authentication verified =
                Authentication.unbound(realm, ticket.expiresAt())
                        .withToken(authority.reference(ticket.key(), ticket.id()));
        return ticket.authrealm().equals(realm)
                ? Optional.of(new TokenSubject(ticket.authid(), ticket.roles(), verified))
                : Optional.empty();
    }

    private Optional<TokenSubject> realmUser(Uri realm, Ticket ticket, TokenBinding binding) {
        TokenAccount account = authority.holder(realm, ticket.authid(), binding).orElse(null);
        if (account == null || !isInScope(realm, ticket, account)) {
            return Optional.empty();
        }
        var verified =
                new Authentication(
                        ticket.authrealm(),
                        account.id(),
                        binding.credentials(),
                        binding.roleLimit(realm),
                        ticket.expiresAt(),
                        authority.reference(ticket.key(), ticket.id()));
        return Optional.of(TokenSubject.ofUser(ticket.authid(), verified));
    }

    /** Only a password or key of the SSO realm proves anything to the other realms. */
    private static boolean isInScope(Uri realm, Ticket ticket, TokenAccount account) {
        return ticket.scope().realm() == null
                ? Objects.equals(ticket.authrealm(), account.ssoRealm())
                        && TokenAccount.CREDENTIAL_METHODS.contains(ticket.authmethod())
                : ticket.authrealm().equals(realm);
    }
}
