package io.patchbay.security.ticket;

import io.patchbay.api.realm.Admission;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.store.Change;
import io.patchbay.api.store.Store;
import io.patchbay.security.key.SigningKey;
import io.patchbay.security.login.Holder;
import io.patchbay.security.operation.Operations;
import io.patchbay.security.operation.Refusal;
import io.patchbay.security.operation.SigningKeys;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.CredentialBinding;
import io.patchbay.security.realm.Directory;
import io.patchbay.security.realm.Guard;
import io.patchbay.security.record.Draft;
import io.patchbay.security.record.InvalidRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.Records;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.token.Jws;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * The tickets that realms have issued. Each is kept, without what would let anybody in, as long as
 * it is good: one that is not kept is not good. Any thread; nothing blocks.
 */
public final class Tickets implements AutoCloseable {
    /** What is told as the way in of those for whom another provider vouches. */
    public static final String GUEST = "oidcrp";

    private final Directory directory;
    private final Operations operations;
    private final Records records;
    private final SigningKeys keys;
    private final InstantSource clock;
    private final Store.Listening listening;
    private volatile TicketSettings settings;

    public Tickets(
            Directory directory,
            Operations operations,
            Records records,
            SigningKeys keys,
            TicketSettings settings,
            InstantSource clock) {
        this.directory = directory;
        this.operations = operations;
        this.records = records;
        this.keys = keys;
        this.settings = settings;
        this.clock = clock;
        this.listening = records.listen(this::committed);
        directory.listen(this::dropOfDeletedSsoUser);
    }

    public void settings(TicketSettings changed) {
        settings = changed;
    }

    /**
     * A ticket, and what a client sends to come in by it.
     *
     * @param text is a secret
     */
    public record Issued(Ticket ticket, String text) {
        @Override
        public String toString() {
            return "Issued[" + ticket.id() + "]";
        }
    }

    /** Whether one who has come in by that method may have a ticket. */
    public boolean mayHave(String authmethod) {
        return settings.authmethods().contains(authmethod);
    }

    /**
     * What a ticket would be for.
     *
     * @throws Refusal if there cannot be such a ticket
     */
    public Scope scope(Uri realm, Identity user, TicketRequest request) {
        boolean isSso =
                request.allowSso()
                        && Account.CREDENTIAL_METHODS.contains(user.authmethod())
                        && !authentication(user).realm().equals(realm);
        return new Scope(
                isSso ? null : realm, client(realm, user.authid(), request), request.deviceId());
    }

    private static Authentication authentication(Identity user) {
        Authentication verified = user.authentication();
        if (verified == null) {
            throw notAuthenticated(user);
        }
        return verified;
    }

    private static Refusal notAuthenticated(Identity user) {
        return new Refusal(
                Refusal.NO_SUCH_USERS,
                "user '"
                        + user.authid()
                        + "' does not exist, is disabled or has changed since login");
    }

    /** The program that proves by its own ticket which one it is, or the one that is named. */
    private @Nullable String client(Uri realm, String username, TicketRequest request) {
        String shown = request.clientTicket();
        if (shown == null) {
            return request.clientId();
        }
        Ticket ticket =
                verify(realm, shown)
                        .orElseThrow(() -> refused("client_ticket", "a ticket that is good here"));
        if (ticket.scope().clientId() != null) {
            throw refused("client_ticket", "a ticket that is not for a client itself");
        }
        if (ticket.authid().equals(username)) {
            throw refused("client_ticket", "the ticket of another user");
        }
        if (request.clientId() != null && !ticket.authid().equals(request.clientId())) {
            throw refused("client_id", "that of 'client_ticket', or none");
        }
        return ticket.authid();
    }

    private static Refusal refused(String what, String expected) {
        return new Refusal(Refusal.INVALID_VALUE, "'" + what + "' is not " + expected);
    }

    /**
     * Issues a ticket, in the place of the one that the user has for the same.
     *
     * @param user the identity of the issuing session
     * @param session its ID, or 0 if there is no open session
     * @throws Refusal if the login of the session is no longer valid
     */
    public CompletionStage<Issued> issue(
            Uri realm, Identity user, long session, Scope scope, long lifetimeS) {
        CredentialBinding binding =
                directory
                        .guard(realm)
                        .flatMap(guard -> guard.bind(user, session))
                        .orElseThrow(() -> notAuthenticated(user));
        Uri authrealm = scope.realm() == null ? authentication(user).realm() : realm;
        return keys.of(authrealm)
                .thenCompose(
                        key -> {
                            Ticket ticket = ticket(authrealm, user, scope, lifetimeS, key);

                            return keep(ticket, binding)
                                    .thenApply(kept -> Jws.sign(key, ticket.claims()))
                                    .thenApply(text -> new Issued(ticket, text));
                        });
    }

    /**
     * Issues a local ticket to a realm user that an external provider has just authenticated.
     *
     * @throws Refusal if there is no such enabled user
     */
    public CompletionStage<Issued> issueToFederatedUser(
            Uri realm, String authid, Scope scope, long lifetimeS) {
        Identity claimed = Identity.ofUser(authid, GUEST);
        Admission admission =
                directory
                        .guard(realm)
                        .map(guard -> guard.enter(claimed, Dict.EMPTY))
                        .orElse(Admission.UNPROVEN);
        if (admission instanceof Admission.Admitted admitted) {
            return issue(realm, admitted.identity(), 0, scope, lifetimeS);
        }
        throw notAuthenticated(claimed);
    }

    private Ticket ticket(
            Uri authrealm, Identity user, Scope scope, long lifetimeS, SigningKey key) {
        long now = clock.instant().getEpochSecond();
        long longest = settings.lifetimeS();
        return new Ticket(
                UUID.randomUUID().toString(),
                authrealm,
                user.authid(),
                user.authmethod(),
                user.authid(),
                now,
                Math.min(
                        authentication(user).expiresAt(),
                        now + (lifetimeS == 0 ? longest : Math.min(lifetimeS, longest))),
                scope,
                key.kid(),
                List.of());
    }

    /**
     * Issues a ticket to somebody for whom another provider vouches, and who is no user here.
     *
     * @param roles in which it acts; at least one
     * @param lifetimeS 0 for the longest
     */
    public CompletionStage<Issued> issueToGuest(
            Uri realm, String authid, List<String> roles, long lifetimeS) {
        long now = clock.instant().getEpochSecond();
        long longest = settings.lifetimeS();
        return keys.of(realm)
                .thenCompose(
                        key -> {
                            var ticket =
                                    new Ticket(
                                            UUID.randomUUID().toString(),
                                            realm,
                                            authid,
                                            GUEST,
                                            authid,
                                            now,
                                            now
                                                    + (lifetimeS == 0
                                                            ? longest
                                                            : Math.min(lifetimeS, longest)),
                                            new Scope(realm, null, UUID.randomUUID().toString()),
                                            key.kid(),
                                            List.copyOf(roles));
                            return keep(ticket, CredentialBinding.GUEST)
                                    .thenApply(kept -> Jws.sign(key, ticket.claims()))
                                    .thenApply(text -> new Issued(ticket, text));
                        });
    }

    private CompletionStage<Void> keep(Ticket ticket, CredentialBinding binding) {
        return operations.perform(
                (draft, happenings) -> {
                    draft.put(ticket.recordId(), new KeptTicket(ticket, binding).json());
                    makeRoom(draft, ticket);
                });
    }

    /** What has expired goes, and what expires first if there are too many. */
    private void makeRoom(Draft draft, Ticket added) {
        long now = clock.instant().getEpochSecond();
        List<KeptTicket> others = kept(draft, added.authrealm(), added.authid());
        others.removeIf(other -> other.ticket().id().equals(added.id()));
        others.sort(Comparator.comparingLong(other -> -other.ticket().expiresAt()));
        for (int i = 0; i < others.size(); i++) {
            Ticket other = others.get(i).ticket();
            if (i >= settings.perUser() - 1 || other.expiresAt() <= now) {
                draft.remove(other.recordId());
            }
        }
    }

    private static List<KeptTicket> kept(RecordView view, Uri realm, String username) {
        var kept = new ArrayList<KeptTicket>();
        view.forEach(
                RecordId.TICKETS,
                RecordId.userPrefix(realm, username),
                (id, value) -> RecordView.read(id, value, KeptTicket::read).ifPresent(kept::add));
        return kept;
    }

    /** The ticket that a client shows in a realm; empty if it is none, or not good there now. */
    public Optional<Ticket> verify(Uri realm, String text) {
        return Jws.read(text)
                .flatMap(this::verify)
                .filter(ticket -> holder(realm, ticket).isPresent());
    }

    private Optional<Ticket> verify(Jws jws) {
        Ticket ticket;
        try {
            ticket = Ticket.read(jws.claims());
        } catch (InvalidRecord e) {
            return Optional.empty();
        }
        boolean isGood =
                ticket.kid().equals(jws.kid())
                        && clock.instant().getEpochSecond() < ticket.expiresAt()
                        && keys.find(ticket.authrealm(), jws.kid()).filter(jws::isBy).isPresent();
        return isGood ? Optional.of(ticket) : Optional.empty();
    }

    /** Returns the holder of a ticket; empty if the ticket is not valid in the realm. */
    public Optional<Holder> holder(Uri realm, String text) {
        return Jws.read(text).flatMap(this::verify).flatMap(ticket -> holder(realm, ticket));
    }

    private Optional<Holder> holder(Uri realm, Ticket ticket) {
        Optional<KeptTicket> kept =
                records.bytes(ticket.recordId())
                        .flatMap(
                                value ->
                                        RecordView.read(
                                                ticket.recordId(), value, KeptTicket::read));
        if (kept.isEmpty() || !kept.get().ticket().equals(ticket)) {
            return Optional.empty();
        }
        if (!ticket.roles().isEmpty()) {
            return ticket.authrealm().equals(realm)
                    ? Optional.of(new Holder(ticket.authid(), ticket.roles(), null))
                    : Optional.empty();
        }
        CredentialBinding binding = kept.get().binding();
        return directory
                .guard(realm)
                .flatMap(guard -> guard.exactAccount(ticket.authid()))
                .filter(
                        account ->
                                isGoodIn(realm, ticket, account) && binding.matches(realm, account))
                .map(
                        account ->
                                binding.authentication(
                                        realm, account, ticket.authrealm(), ticket.expiresAt()))
                .map(verified -> Holder.ofUser(ticket.authid(), verified));
    }

    /** Checks the scope. Earlier versions stored SSO tickets for any method; those are rejected. */
    private static boolean isGoodIn(Uri realm, Ticket ticket, Account account) {
        return ticket.scope().realm() == null
                ? Objects.equals(ticket.authrealm(), account.user().ssoRealmUri())
                        && Account.CREDENTIAL_METHODS.contains(ticket.authmethod())
                : ticket.authrealm().equals(realm);
    }

    /** The ticket is not good any more. */
    public CompletionStage<Void> revoke(Ticket ticket) {
        return operations.perform(
                (draft, happenings) -> {
                    if (draft.bytes(ticket.recordId()).isPresent()) {
                        draft.remove(ticket.recordId());
                    }
                });
    }

    /** None that the realm has issued to the user is good any more, nor any in its SSO realm. */
    public CompletionStage<Void> revokeAll(Uri realm, String username) {
        Optional<Account> account =
                directory.guard(realm).flatMap(guard -> guard.account(username));
        String name = account.map(Account::username).orElse(username);
        Uri sso = account.map(found -> found.user().ssoRealmUri()).orElse(null);
        return operations.perform(
                (draft, happenings) -> {
                    removeAll(draft, realm, name, kept -> true);
                    if (sso != null) {
                        removeAll(draft, sso, name, kept -> true);
                    }
                });
    }

    private static void removeAll(
            Draft draft, Uri realm, String username, Predicate<KeptTicket> condition) {
        kept(draft, realm, username).stream()
                .filter(condition)
                .forEach(kept -> draft.remove(kept.ticket().recordId()));
    }

    /** What was issued to users who are gone, or have other credentials, goes as well. */
    private void committed(List<Change> changes) {
        for (Change change : changes) {
            RecordId id = RecordId.of(change);
            if (id.map().equals(RecordId.USERS)
                    && !kept(records, id.realm(), id.name()).isEmpty()) {
                dropObsolete(id.realm(), id.name());
            }
        }
    }

    private void dropOfDeletedSsoUser(Guard guard, Uri realm, String username) {
        if (!guard.uri().equals(realm)
                && !records.hasUser(realm, username)
                && !kept(records, guard.uri(), username).isEmpty()) {
            dropObsolete(guard.uri(), username);
        }
    }

    private void dropObsolete(Uri realm, String username) {
        operations.perform(
                (draft, happenings) -> {
                    Optional<UserRecord> user = draft.find(realm, username);
                    Uri sso = user.map(UserRecord::ssoRealmUri).orElse(null);
                    Optional<UserRecord> keeper = sso == null ? user : draft.find(sso, username);
                    String now = keeper.map(UserRecord::credentials).orElse("");
                    removeAll(
                            draft,
                            realm,
                            username,
                            kept -> !kept.binding().credentials().equals(now));
                });
    }

    @Override
    public void close() {
        listening.close();
    }
}
