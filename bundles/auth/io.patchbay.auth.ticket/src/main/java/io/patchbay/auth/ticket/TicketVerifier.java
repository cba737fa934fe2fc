package io.patchbay.auth.ticket;

import io.patchbay.api.session.Authentication;
import io.patchbay.spi.token.PresentedToken;
import io.patchbay.spi.token.TokenAccount;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.spi.token.TokenBinding;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.wamp.Uri;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Verifies tickets. One that is not stored is invalid. Thread-safe and non-blocking. */
record TicketVerifier(TokenAuthority authority) {

    /** Returns the claims of a ticket, or empty if it is not valid in the realm. */
    Optional<Ticket> claims(Uri realm, String token) {
        return stored(token)
                .filter(stored -> holder(realm, stored).isPresent())
                .map(StoredTicket::ticket);
    }

    /** Returns the holder of a ticket, or empty if it is not valid in the realm. */
    CompletionStage<Optional<TokenSubject>> holder(Uri realm, String token) {
        return await(token, () -> stored(token).flatMap(stored -> holder(realm, stored)));
    }

    /** See {@link TokenAuthority#await}; does not wait for an expired ticket. */
    <T> CompletionStage<Optional<T>> await(String token, Supplier<Optional<T>> lookup) {
        return authority.await(
                token,
                claims ->
                        Optional.of(Ticket.read(claims))
                                .filter(ticket -> ticket.expiresAt() > authority.now())
                                .map(Ticket::key),
                lookup);
    }

    /** Like {@link #stored(String)}, but waits for a record that is in transit. */
    CompletionStage<Optional<StoredTicket>> awaitStored(String token) {
        return await(token, () -> stored(token));
    }

    private Optional<TokenSubject> holder(Uri realm, StoredTicket stored) {
        Ticket ticket = stored.ticket();
        if (ticket.expiresAt() <= authority.now()) {
            return Optional.empty();
        }
        return ticket.roles().isEmpty()
                ? realmUser(realm, ticket, stored.binding())
                : federatedUser(realm, ticket);
    }

    /** Returns the record of a ticket that is authentic and not revoked, but may have expired. */
    Optional<StoredTicket> stored(String token) {
        return authority.verify(token, "authrealm", Ticket::read).flatMap(this::stored);
    }

    private Optional<StoredTicket> stored(Ticket signed) {
        return authority
                .records()
                .find(signed.key(), StoredTicket::read)
                .filter(stored -> stored.ticket().withoutRoles().equals(signed));
    }

    /** Only its expiry ends a federated login whose account the provider has disabled. */
    private PresentedToken reference(Ticket ticket) {
        boolean isFederated = ticket.authmethod().equals(Ticket.FEDERATED_AUTHMETHOD);
        return new PresentedToken(authority.reference(ticket.key(), ticket.id()), isFederated);
    }

    private Optional<TokenSubject> federatedUser(Uri realm, Ticket ticket) {
        Authentication verified =
                Authentication.unbound(realm, ticket.expiresAt()).withToken(reference(ticket));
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
                        reference(ticket));
        String client = Objects.requireNonNullElse(ticket.scope().clientId(), "");
        return Optional.of(TokenSubject.ofUser(ticket.authid(), verified.withClient(client)));
    }

    /** Only a password or key of the SSO realm proves anything to the other realms. */
    private static boolean isInScope(Uri realm, Ticket ticket, TokenAccount account) {
        return ticket.scope().realm() == null
                ? Objects.equals(ticket.authrealm(), account.ssoRealm())
                        && TokenAccount.CREDENTIAL_METHODS.contains(ticket.authmethod())
                : ticket.authrealm().equals(realm);
    }
}
