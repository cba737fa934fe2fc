package io.patchbay.security.ticket;

import static io.patchbay.security.operation.OperationRejectedException.INVALID_VALUE;
import static io.patchbay.security.operation.OperationRejectedException.NOT_ALLOWED;
import static io.patchbay.security.operation.OperationRejectedException.NO_SUCH_USERS;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Authentication.TokenRecord;
import io.patchbay.api.session.Identity;
import io.patchbay.security.authentication.TokenSubject;
import io.patchbay.security.key.SigningKey;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.OperationExecutor.Requester;
import io.patchbay.security.operation.OperationRejectedException;
import io.patchbay.security.operation.Outcome;
import io.patchbay.security.operation.SigningKeyProvider;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.realm.TokenAccountBinding;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.repository.RecordTransaction;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.security.token.Jws;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.store.Change;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Issues, verifies and revokes the tickets of all realms. A ticket's claims are stored without its
 * signature while it is valid, and a ticket that is not stored is invalid. Thread-safe and
 * non-blocking.
 */
public final class TicketIssuer implements AutoCloseable {
    /** The {@code authmethod} claim of tickets issued after a federated login. */
    public static final String FEDERATED_AUTHMETHOD = "oidcrp";

    private final StoredRealmDirectory directory;
    private final OperationExecutor executor;
    private final SecurityRepository repository;
    private final SigningKeyProvider keys;
    private final InstantSource clock;
    private final ListenerRegistration storeRegistration;
    private volatile TicketSettings settings;

    public TicketIssuer(
            StoredRealmDirectory directory,
            OperationExecutor executor,
            SecurityRepository repository,
            SigningKeyProvider keys,
            TicketSettings settings,
            InstantSource clock) {
        this.directory = directory;
        this.executor = executor;
        this.repository = repository;
        this.keys = keys;
        this.settings = settings;
        this.clock = clock;
        this.storeRegistration = repository.listen(this::onCommit);
        directory.addUserListener(this::revokeTicketsOfDeletedSsoUser);
    }

    public void setSettings(TicketSettings newSettings) {
        settings = newSettings;
    }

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
            TokenAccountBinding binding,
            long notAfter) {}

    /** Returns whether sessions authenticated with the method may request tickets. */
    public boolean allowsMethod(String authmethod) {
        return settings.authmethods().contains(authmethod);
    }

    /**
     * Determines the scope of a requested ticket.
     *
     * @throws OperationRejectedException if the user or request is invalid
     */
    public TicketScope resolveScope(Uri realm, Identity user, TicketRequest request) {
        boolean isSso =
                request.allowSso()
                        && Account.CREDENTIAL_METHODS.contains(user.authmethod())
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

    private static OperationRejectedException notAuthenticated(Identity user) {
        return new OperationRejectedException(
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

    private static OperationRejectedException invalid(String argument, String expected) {
        return new OperationRejectedException(
                INVALID_VALUE, "'" + argument + "' must be " + expected);
    }

    /**
     * Issues a ticket, replacing the user's ticket with the same scope.
     *
     * @param user the identity of the issuing session
     * @param session its ID, or 0 if there is no open session
     * @throws OperationRejectedException if the login of the session is no longer valid
     */
    public CompletionStage<IssuedTicket> issue(
            Uri realm, Identity user, long session, TicketScope scope, long lifetimeS) {
        TokenAccountBinding binding =
                directory
                        .find(realm)
                        .flatMap(security -> security.bind(user, session))
                        .orElseThrow(() -> notAuthenticated(user));
        Authentication verified = authentication(user);
        if (verified.expiresAt() <= now()) {
            throw new OperationRejectedException(
                    NOT_ALLOWED, "the credential that authenticated this session has expired");
        }
        Uri authrealm = scope.realm() == null ? verified.realm() : realm;
        var subject =
                new Subject(
                        user.authid(), user.authmethod(), List.of(), binding, verified.expiresAt());
        return keys.getOrCreate(authrealm)
                .thenCompose(key -> issue(authrealm, key, subject, scope, lifetimeS));
    }

    /**
     * Issues a local ticket to a realm user that an external provider has just authenticated.
     *
     * @throws OperationRejectedException if there is no such enabled user
     */
    public CompletionStage<IssuedTicket> issueToFederatedUser(
            Uri realm, String authid, long lifetimeS) {
        var scope = new TicketScope(realm, null, UUID.randomUUID().toString());
        Identity claimed = Identity.ofUser(authid, FEDERATED_AUTHMETHOD);
        JoinDecision admission =
                directory
                        .find(realm)
                        .map(security -> security.authorizeJoin(claimed, Dict.EMPTY))
                        .orElse(JoinDecision.AUTHENTICATION_FAILED);
        if (admission instanceof JoinDecision.Admitted admitted) {
            return issue(realm, admitted.identity(), 0, scope, lifetimeS);
        }
        throw notAuthenticated(claimed);
    }

    /**
     * Issues a ticket to a federated user, who is not a user of the realm.
     *
     * @param roles the user's roles; at least one
     * @param lifetimeS the lifetime in seconds; 0 for the maximum
     */
    public CompletionStage<IssuedTicket> issueFederated(
            Uri realm, String authid, List<String> roles, long lifetimeS) {
        var subject =
                new Subject(
                        authid,
                        FEDERATED_AUTHMETHOD,
                        List.copyOf(roles),
                        TokenAccountBinding.FEDERATED_USER,
                        Long.MAX_VALUE);
        var scope = new TicketScope(realm, null, UUID.randomUUID().toString());
        return keys.getOrCreate(realm)
                .thenCompose(key -> issue(realm, key, subject, scope, lifetimeS));
    }

    private CompletionStage<IssuedTicket> issue(
            Uri authrealm, SigningKey key, Subject subject, TicketScope scope, long lifetimeS) {
        long now = now();
        long maxLifetimeS = settings.lifetimeS();
        long expiresAt = now + (lifetimeS == 0 ? maxLifetimeS : Math.min(lifetimeS, maxLifetimeS));
        var ticket =
                new Ticket(
                        UUID.randomUUID().toString(),
                        authrealm,
                        subject.authid(),
                        subject.authmethod(),
                        subject.authid(),
                        now,
                        Math.min(expiresAt, subject.notAfter()),
                        scope,
                        key.kid(),
                        subject.roles());
        return executor.execute(
                        new Requester(authrealm, ticket.authid()),
                        (transaction, events) -> store(transaction, ticket, subject.binding()))
                .thenApply(stored -> new IssuedTicket(ticket, Jws.sign(key, ticket.claims())));
    }

    private long now() {
        return clock.instant().getEpochSecond();
    }

    /**
     * Stores a ticket. Removes the user's expired tickets and, above the per-user limit, those that
     * expire first.
     */
    private void store(RecordTransaction transaction, Ticket added, TokenAccountBinding binding) {
        transaction.put(added.recordId(), new StoredTicket(added, binding).toJson());
        long now = now();
        List<StoredTicket> others = storedTickets(transaction, added.authrealm(), added.authid());
        others.removeIf(other -> other.ticket().id().equals(added.id()));
        others.sort(Comparator.comparingLong(other -> -other.ticket().expiresAt()));
        for (int i = 0; i < others.size(); i++) {
            Ticket other = others.get(i).ticket();
            boolean isUnused =
                    other.expiresAt() <= now && !directory.keepsExpiredSessions(added.authrealm());
            if (i >= settings.maxPerUser() - 1 || isUnused) {
                transaction.remove(other.recordId());
            }
        }
    }

    private static List<StoredTicket> storedTickets(RecordView view, Uri realm, String username) {
        return view.findAll(
                RecordId.TICKETS, RecordId.userPrefix(realm, username), StoredTicket::read);
    }

    /**
     * Verifies a ticket and returns its claims, or empty if it is not currently valid in the realm.
     */
    public Optional<Ticket> verify(Uri realm, String token) {
        return Jws.parse(token)
                .flatMap(this::verify)
                .filter(ticket -> holder(realm, ticket).isPresent());
    }

    private Optional<Ticket> verify(Jws jws) {
        Ticket ticket;
        try {
            ticket = Ticket.read(jws.claims());
        } catch (ConfigException e) {
            return Optional.empty();
        }
        boolean isValid =
                ticket.kid().equals(jws.kid())
                        && now() < ticket.expiresAt()
                        && keys.find(ticket.authrealm(), jws.kid())
                                .filter(jws::isSignedBy)
                                .isPresent();
        return isValid ? Optional.of(ticket) : Optional.empty();
    }

    /** Returns the holder of a ticket; empty if the ticket is not valid in the realm. */
    public Optional<TokenSubject> holder(Uri realm, String token) {
        return Jws.parse(token).flatMap(this::verify).flatMap(ticket -> holder(realm, ticket));
    }

    private Optional<TokenSubject> holder(Uri realm, Ticket ticket) {
        Optional<StoredTicket> stored = repository.find(ticket.recordId(), StoredTicket::read);
        if (stored.isEmpty() || !stored.get().ticket().equals(ticket)) {
            return Optional.empty();
        }
        TokenRecord token = ticket.recordId().token(ticket.id());
        if (!ticket.roles().isEmpty()) {
            Authentication verified =
                    Authentication.unbound(realm, ticket.expiresAt()).withToken(token);
            return ticket.authrealm().equals(realm)
                    ? Optional.of(new TokenSubject(ticket.authid(), ticket.roles(), verified))
                    : Optional.empty();
        }
        TokenAccountBinding binding = stored.get().binding();

        Account account = directory.exactAccount(realm, ticket.authid()).orElse(null);
        if (account == null
                || !isValidIn(realm, ticket, account)
                || !binding.matches(realm, account)) {
            return Optional.empty();
        }
        Authentication verified =
                account.authentication(
                        ticket.authrealm(), binding.roleLimit(realm), ticket.expiresAt());
        return Optional.of(TokenSubject.ofUser(ticket.authid(), verified.withToken(token)));
    }

    /** Checks the scope. Earlier versions stored SSO tickets for any method; those are rejected. */
    private static boolean isValidIn(Uri realm, Ticket ticket, Account account) {
        return ticket.scope().realm() == null
                ? Objects.equals(ticket.authrealm(), account.user().ssoRealmUri())
                        && Account.CREDENTIAL_METHODS.contains(ticket.authmethod())
                : ticket.authrealm().equals(realm);
    }

    /** Revokes a ticket. */
    public CompletionStage<Outcome> revoke(Ticket ticket) {
        return executor.submit(
                new Requester(ticket.authrealm(), ticket.authid()),
                (transaction, events) -> {
                    boolean exists = transaction.bytes(ticket.recordId()).isPresent();
                    if (exists) {
                        transaction.remove(ticket.recordId());
                    }
                    return Outcome.of(exists, "the ticket is already revoked");
                });
    }

    /**
     * Revokes a user's tickets in the realm and its SSO realm.
     *
     * @param includesOtherRealms whether to include the SSO tickets that sessions of other realms
     *     requested
     */
    public CompletionStage<Outcome> revokeAll(
            Uri realm, String username, boolean includesOtherRealms) {
        Optional<Account> account = directory.account(realm, username);
        String name = account.map(Account::username).orElse(username);
        Uri sso = account.map(found -> found.user().ssoRealmUri()).orElse(null);
        return executor.submit(
                (transaction, events) -> {
                    boolean isChanged = removeAll(transaction, realm, name, stored -> true);
                    // A linked identity with asserted roles holds tickets under its external ID.
                    isChanged |= removeAll(transaction, realm, username, stored -> true);
                    if (sso != null) {
                        isChanged |=
                                removeAll(
                                        transaction,
                                        sso,
                                        name,
                                        stored ->
                                                includesOtherRealms
                                                        || stored.binding().isIssuedIn(realm));
                    }
                    return Outcome.of(isChanged, "'" + username + "' has no tickets");
                });
    }

    private static boolean removeAll(
            RecordTransaction transaction,
            Uri realm,
            String username,
            Predicate<StoredTicket> condition) {
        List<StoredTicket> found =
                storedTickets(transaction, realm, username).stream().filter(condition).toList();
        found.forEach(stored -> transaction.remove(stored.ticket().recordId()));
        return !found.isEmpty();
    }

    /** Removes the tickets of users who were deleted or whose credentials changed. */
    private void onCommit(List<Change> changes) {
        for (Change change : changes) {
            RecordId id = RecordId.of(change);
            if (id.map().equals(RecordId.USERS)
                    && !storedTickets(repository, id.realm(), id.name()).isEmpty()) {
                revokeObsolete(id.realm(), id.name());
            }
        }
    }

    private void revokeTicketsOfDeletedSsoUser(
            StoredRealmSecurity security, Uri realm, String username) {
        if (!security.uri().equals(realm)
                && !repository.hasUser(realm, username)
                && !storedTickets(repository, security.uri(), username).isEmpty()) {
            revokeObsolete(security.uri(), username);
        }
    }

    private void revokeObsolete(Uri realm, String username) {
        executor.execute(
                (transaction, events) -> {
                    Optional<UserRecord> user = transaction.findUser(realm, username);
                    Uri sso = user.map(UserRecord::ssoRealmUri).orElse(null);
                    Optional<UserRecord> credentialOwner =
                            sso == null ? user : transaction.findUser(sso, username);
                    String currentDigest =
                            credentialOwner.map(UserRecord::credentialsDigest).orElse("");
                    Predicate<StoredTicket> isObsolete =
                            stored -> !stored.binding().credentials().equals(currentDigest);
                    removeAll(transaction, realm, username, isObsolete);
                });
    }

    @Override
    public void close() {
        storeRegistration.close();
    }
}
