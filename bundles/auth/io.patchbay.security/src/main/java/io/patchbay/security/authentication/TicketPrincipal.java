package io.patchbay.security.authentication;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.ScramKey;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.session.Identity;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A principal that accepts other tickets besides those that the realm issued.
 *
 * @param user verifies the realm's tickets and supplies all other credentials
 * @param fallback verifies any other ticket, as a password or with a dynamic authenticator
 */
record TicketPrincipal(
        Principal user,
        Function<String, CompletionStage<Optional<Identity>>> fallback,
        boolean isDynamic)
        implements Principal {

    /** Returns a principal that also accepts the user's password as a ticket. */
    static TicketPrincipal withStaticTicket(Principal user) {
        return new TicketPrincipal(
                user,
                ticket ->
                        user.verifyPassword(ticket)
                                .thenApply(
                                        valid ->
                                                valid
                                                        ? Optional.of(user.identity("ticket"))
                                                        : Optional.empty()),
                false);
    }

    @Override
    public CompletionStage<Optional<Identity>> verifyToken(
            TokenKind kind, String token, String method) {
        return user.verifyToken(kind, token, method)
                .thenCompose(
                        issued ->
                                issued.isPresent()
                                        ? CompletableFuture.completedStage(issued)
                                        : fallback.apply(token));
    }

    @Override
    public String username() {
        return user.username();
    }

    @Override
    public boolean has(CredentialType credential) {
        return user.has(credential);
    }

    @Override
    public CompletionStage<Boolean> verifyPassword(String password) {
        return user.verifyPassword(password);
    }

    @Override
    public CraKey cra() {
        return user.cra();
    }

    @Override
    public ScramKey scram() {
        return user.scram();
    }

    @Override
    public List<byte[]> authorizedKeys() {
        return user.authorizedKeys();
    }
}
