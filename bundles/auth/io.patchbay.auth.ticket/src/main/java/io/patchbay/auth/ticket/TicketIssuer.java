package io.patchbay.auth.ticket;

import static io.patchbay.auth.ticket.Ticket.FEDERATED_AUTHMETHOD;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.management.Outcome;
import io.patchbay.spi.token.FederatedLogins;
import io.patchbay.spi.token.FederatedLogins.Login;
import io.patchbay.spi.token.FederatedLogins.ProviderSession;
import io.patchbay.spi.token.TokenAccount;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.spi.token.TokenBinding;
import io.patchbay.spi.token.TokenRecords;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Issues, verifies and revokes the tickets of all realms. A ticket's claims are stored without its
 * signature while it is valid, and a ticket that is not stored is invalid. Thread-safe and
 * non-blocking.
 */
public record TicketIssuer(TokenAuthority authority, Supplier<TicketSettings> settings) {
    private static final Uri NO_SUCH_USERS = Uri.of("bondy.error.no_such_users");
    private static final Uri NOT_ALLOWED = Uri.of("bondy.error.not_authorized");

    /**
     * A ticket with its signed form.
     *
     * @param token the signed token that a client presents; secret
     */
    public record IssuedTicket(Ticket ticket, String token) {
        @Override
        public String toString() {
            return "IssuedTicket[" + ticket.id() + "]";
        }
    }

    /**
     * The holder of a new ticket.
     *
     * @param notAfter the latest expiry time of the ticket, in epoch seconds
     */
    private record Subject(
            String authid,
            String authmethod,
            List<String> roles,
            TokenBinding binding,
            long notAfter,
            StoredTicket.@Nullable Browser browser) {}

    /** Returns whether sessions authenticated with the method may request tickets. */
    public boolean allowsMethod(String authmethod) {
        return settings.get().authmethods().contains(authmethod);
    }

    /**
     * Determines the scope of a requested ticket.
     *
     * @throws WampException if the user or request is invalid
     */
    public TicketScope resolveScope(Uri realm, Identity user, TicketRequest request) {
        boolean isSso =
                request.allowSso()
                        && TokenAccount.CREDENTIAL_METHODS.contains(user.authmethod())
                        && !authentication(user).realm().equals(realm);
        return new TicketScope(
                isSso ? null : realm,
                resolveClientId(realm, user.authid(), request),
                request.deviceId());
    }

    private static Authentication authentication(Identity user) {
        Authentication verified = user.authentication();
        if (verified == null) {
            throw notAuthenticated(user);
        }
        return verified;
    }

    private static WampException notAuthenticated(Identity user) {
        return ManagementError.exception(
                NO_SUCH_USERS,
                "user '%s' does not exist, is disabled or has changed since login"
                        .formatted(user.authid()));
    }

    /**
     * Returns the client ID authenticated by the client ticket or, without one, the requested
     * client ID.
     */
    private @Nullable String resolveClientId(Uri realm, String username, TicketRequest request) {
        String clientTicket = request.clientTicket();
        if (clientTicket == null) {
            return request.clientId();
        }
        Ticket ticket =
                verify(realm, clientTicket)
                        .orElseThrow(
                                () -> invalid("client_ticket", "a valid ticket for this realm"));
        if (ticket.scope().clientId() != null) {
            throw invalid("client_ticket", "a ticket without a client scope");
        }
        if (ticket.authid().equals(username)) {
            throw invalid("client_ticket", "the ticket of another user");
        }
        if (request.clientId() != null && !ticket.authid().equals(request.clientId())) {
            throw invalid("client_id", "no value or the authid of 'client_ticket'");
        }
        return ticket.authid();
    }

    private static WampException invalid(String argument, String expected) {
        return ManagementError.exception(
                ManagementError.INVALID_VALUE, "'" + argument + "' must be " + expected);
    }

    /**
     * Issues a ticket, replacing the one that the user has requested in the realm with the same
     * scope.
     *
     * @param user the identity of the issuing session
     * @param session its ID, or 0 if there is no open session
     * @throws WampException if the login of the session is no longer valid
     */
    public CompletionStage<IssuedTicket> issue(
            Uri realm, Identity user, long session, TicketScope scope, long lifetimeS) {
        Subject subject = realmUser(realm, user, session, null);
        return issue(
                realm,
                scope.realm() == null ? authentication(user).realm() : realm,
                subject,
                scope,
                lifetimeS);
    }

    private Subject realmUser(
            Uri realm, Identity user, long session, StoredTicket.@Nullable Browser browser) {
        TokenBinding binding =
                authority.bind(realm, user, session).orElseThrow(() -> notAuthenticated(user));
        Authentication verified = authentication(user);
        if (verified.expiresAt() <= authority.now()) {
            throw ManagementError.exception(
                    NOT_ALLOWED, "the credential that authenticated this session has expired");
        }
        String authmethod = verified.isExpiryEnforced() ? FEDERATED_AUTHMETHOD : user.authmethod();
        return new Subject(
                user.authid(), authmethod, List.of(), binding, verified.expiresAt(), browser);
    }

    /**
     * Issues a local ticket after a federated login; see {@link FederatedLogins#login}.
     *
     * @throws WampException if the realm does not admit the user
     */
    public CompletionStage<IssuedTicket> issueFederated(
            Uri realm, Login login, String previousTicket) {
        Identity claimed =
                login.roles().isEmpty()
                        ? Identity.ofUser(login.authid(), FEDERATED_AUTHMETHOD)
                        : Identity.ofExternal(
                                login.authid(),
                                login.roles(),
                                FEDERATED_AUTHMETHOD,
                                FEDERATED_AUTHMETHOD);
        Identity user = authority.admit(realm, claimed);
        String device = UUID.randomUUID().toString();
        String browserId =
                new TicketVerifier(authority)
                        .stored(previousTicket)
                        .map(StoredTicket::holderId)
                        .orElse(device);
        var browser = new StoredTicket.Browser(browserId, login.session());
        Subject subject =
                login.roles().isEmpty()
                        ? realmUser(realm, user, 0, browser)
                        : new Subject(
                                user.authid(),
                                FEDERATED_AUTHMETHOD,
                                user.activeRoles(),
                                TokenBinding.FEDERATED_USER,
                                Long.MAX_VALUE,
                                browser);
        return issue(
                realm, realm, subject, new TicketScope(realm, null, device), login.lifetimeS());
    }

    /** Ends a federated login; see {@link FederatedLogins#logout}. */
    public CompletionStage<Optional<ProviderSession>> logout(Uri realm, String token) {
        return new TicketVerifier(authority)
                .awaitStored(token)
                .thenCompose(
                        found ->
                                found.map(stored -> logout(realm, stored))
                                        .orElseGet(
                                                () ->
                                                        CompletableFuture.completedStage(
                                                                Optional.empty())));
    }

    private CompletionStage<Optional<ProviderSession>> logout(Uri realm, StoredTicket stored) {
        Ticket ticket = stored.ticket();
        Predicate<StoredTicket> isOfBrowser = other -> other.holderId().equals(stored.holderId());
        Optional<ProviderSession> session =
                Optional.ofNullable(stored.browser())
                        .filter(browser -> ticket.authrealm().equals(realm))
                        .map(StoredTicket.Browser::session);
        return authority
                .update(
                        ticket.authrealm(),
                        ticket.authid(),
                        transaction ->
                                removeAll(
                                        transaction,
                                        ticket.authrealm(),
                                        ticket.authid(),
                                        isOfBrowser))
                .thenApply(isChanged -> session);
    }

    private CompletionStage<IssuedTicket> issue(
            Uri realm, Uri authrealm, Subject subject, TicketScope scope, long lifetimeS) {
        return authority
                .signer(authrealm)
                .thenCompose(key -> issue(realm, authrealm, key, subject, scope, lifetimeS));
    }

    private CompletionStage<IssuedTicket> issue(
            Uri realm,
            Uri authrealm,
            TokenAuthority.Signer key,
            Subject subject,
            TicketScope scope,
            long lifetimeS) {
        long now = authority.now();
        long maxLifetimeS = settings.get().lifetime().toSeconds();
        long expiresAt = now + (lifetimeS == 0 ? maxLifetimeS : Math.min(lifetimeS, maxLifetimeS));
        var ticket =
                new Ticket(
                        UUID.randomUUID().toString(),
                        authrealm,
                        subject.authid(),
                        subject.authmethod(),
                        subject.authid(),
                        scope.realm() == null ? realm : null,
                        now,
                        Math.min(expiresAt, subject.notAfter()),
                        scope,
                        key.kid(),
                        subject.roles());
        return authority
                .update(
                        authrealm,
                        ticket.authid(),
                        transaction -> store(transaction, ticket, subject))
                .thenApply(stored -> sign(stored, key));
    }

    private IssuedTicket sign(Ticket ticket, TokenAuthority.Signer key) {
        Map<String, Object> claims = ticket.withoutRoles().claims();
        claims.putAll(authority.replicationClaims(ticket.key()));
        return new IssuedTicket(ticket, key.sign(claims));
    }

    /**
     * Stores a ticket. Removes the user's expired tickets and, above the per-user limit, those that
     * expire first.
     */
    private Ticket store(TokenRecords.Transaction transaction, Ticket added, Subject subject) {
        long now = authority.now();
        // A ticket of an old password is revoked, even if it has not been removed yet.
        String credentials = subject.binding().credentials();
        Map<String, Long> replaced =
                transaction
                        .find(added.key(), StoredTicket::read)
                        .filter(old -> old.binding().credentials().equals(credentials))
                        .map(old -> old.replacedAt(now))
                        .orElse(Map.of());
        transaction.put(
                added.key(),
                new StoredTicket(added, subject.binding(), subject.browser(), replaced).toJson());
        List<StoredTicket> others = storedTickets(transaction, added.authrealm(), added.authid());
        others.removeIf(other -> other.ticket().id().equals(added.id()));
        others.sort(Comparator.comparingLong(other -> -other.ticket().expiresAt()));
        for (int i = 0; i < others.size(); i++) {
            Ticket other = others.get(i).ticket();
            boolean isUnused =
                    other.expiresAt() <= now - TokenRecords.DISCARD_DELAY_S
                            && !authority.keepsExpiredSessions(added.authrealm())
                            && !others.get(i).awaitsLogout(subject.browser());
            if (isUnused || i >= settings.get().maxPerUser() - 1) {
                transaction.discard(other.key());
            }
        }
        return added;
    }

    private static List<StoredTicket> storedTickets(TokenRecords view, Uri realm, String username) {
        return view.findAll(TokenKind.TICKET, realm, username, StoredTicket::read);
    }

    /**
     * Verifies a ticket and returns its claims, or empty if it is not currently valid in the realm.
     */
    public Optional<Ticket> verify(Uri realm, String token) {
        return new TicketVerifier(authority).claims(realm, token);
    }

    /** Like {@link #verify}, but waits for a ticket that another node has just issued. */
    public CompletionStage<Optional<Ticket>> awaitValid(Uri realm, String token) {
        return new TicketVerifier(authority).await(token, () -> verify(realm, token));
    }

    /** Revokes a ticket. */
    public CompletionStage<Outcome> revoke(Ticket ticket) {
        return authority.update(
                ticket.authrealm(),
                ticket.authid(),
                transaction -> {
                    boolean exists = transaction.find(ticket.key(), StoredTicket::read).isPresent();
                    if (exists) {
                        transaction.remove(ticket.key());
                    }
                    return Outcome.of(exists, "the ticket is already revoked");
                });
    }

    /**
     * Revokes a user's tickets in the realm and its SSO realm.
     *
     * @param includesOtherRealms whether to include the SSO tickets that sessions of other realms
     *     requested
     * @param callerRealm the realm whose share of the queue is used, so that a tenant cannot delay
     *     a revocation from the master realm
     */
    public CompletionStage<Outcome> revokeAll(
            Uri realm, String username, boolean includesOtherRealms, Uri callerRealm) {
        Optional<TokenAccount> account = authority.account(realm, username);
        String name = account.map(TokenAccount::username).orElse(username);
        // A user that this node has not received yet may have SSO tickets.
        Uri sso =
                account.isPresent()
                        ? account.get().ssoRealm()
                        : authority.ssoRealm(realm).orElse(null);
        return authority
                .update(
                        callerRealm,
                        "",
                        transaction -> {
                            boolean isChanged = revokeAll(transaction, realm, name, null);
                            // A linked identity with asserted roles holds tickets under its
                            // external ID.
                            if (ExternalIds.isExternal(username) && !username.equals(name)) {
                                isChanged |= revokeAll(transaction, realm, username, null);
                            }
                            if (sso != null) {
                                isChanged |=
                                        revokeAll(
                                                transaction,
                                                sso,
                                                name,
                                                includesOtherRealms ? null : realm);
                            }
                            return Outcome.of(isChanged, "'" + username + "' has no tickets");
                        })
                .thenApply(
                        outcome -> {
                            if (account.isEmpty() && !outcome.isChanged()) {
                                authority.checkUnknownName(username);
                            }
                            return outcome;
                        });
    }

    /**
     * @param requestedIn the realm of the sessions that requested the tickets; null for any
     */
    private static boolean revokeAll(
            TokenRecords.Transaction transaction,
            Uri realm,
            String username,
            @Nullable Uri requestedIn) {
        boolean isChanged =
                removeAll(
                        transaction,
                        realm,
                        username,
                        stored -> requestedIn == null || stored.binding().isIssuedIn(requestedIn));
        transaction.revokeUnseen(
                TokenKind.TICKET, realm, username, Objects.toString(requestedIn, ""));
        return isChanged;
    }

    private static boolean removeAll(
            TokenRecords.Transaction transaction,
            Uri realm,
            String username,
            Predicate<StoredTicket> condition) {
        List<StoredTicket> found =
                storedTickets(transaction, realm, username).stream().filter(condition).toList();
        found.forEach(stored -> transaction.remove(stored.ticket().key()));
        return !found.isEmpty();
    }
}
