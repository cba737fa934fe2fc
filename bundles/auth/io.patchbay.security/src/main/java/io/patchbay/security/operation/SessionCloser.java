package io.patchbay.security.operation;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.spi.session.SessionTerminator;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Kills the sessions of users who were disabled or deleted, or whose credentials changed. Disabling
 * or deleting a user also kills externally authenticated sessions with the user's name or aliases.
 * The session that requested the change is exempt.
 */
public final class SessionCloser implements SecurityEvent.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(SessionCloser.class);
    private static final String CREDENTIALS_CHANGED = "bondy.user.credentials_changed";
    private static final String ACCOUNT_CHANGED = "the user account has changed";
    private static final Set<String> USER_CHANGE_TOPICS =
            Set.of("bondy.user.updated", "bondy.user.deleted", CREDENTIALS_CHANGED);

    private final StoredRealmDirectory directory;
    private final RecordView records;
    private volatile @Nullable SessionTerminator terminator;

    /** The users that changed since the last {@link #sweep}, by realm. Guarded by this. */
    private Map<Uri, Set<String>> changedUsers = new HashMap<>();

    private volatile List<SecurityEvent> pendingEvents = List.of();

    public SessionCloser(StoredRealmDirectory directory, RecordView records) {
        this.directory = directory;
        this.records = records;
        directory.addUserListener(this::onUserStored);
    }

    /** Sets the service that kills sessions, or {@code null} if it is unavailable. Thread-safe. */
    public void setTerminator(@Nullable SessionTerminator current) {
        terminator = current;
    }

    /**
     * Kills the sessions whose user was disabled or deleted, or whose credentials changed, while
     * another instance of this bundle was responsible or none was running. Blocks on the store.
     */
    public void closeStaleSessions() {
        for (StoredRealmSecurity security : directory.realms()) {
            killSessions(security, session -> isStale(security, session), 0, ACCOUNT_CHANGED);
        }
    }

    /**
     * Kills the sessions of changed users that did not authenticate with the current account and
     * credentials. This covers the changes by the realm file, by other nodes and by merges. Must be
     * called periodically, and not on an event loop. Never throws.
     */
    public void sweep() {
        try {
            // Without a terminator, closeStaleSessions catches up once it is back.
            takeChangedUsers().forEach(this::killSuperseded);
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to close the sessions of changed users; they keep their current permissions",
                    e);
        }
    }

    private void killSuperseded(Uri realm, Set<String> usernames) {
        StoredRealmSecurity security = directory.find(realm).orElse(null);
        if (security != null) {
            Predicate<Session> isChanged =
                    session -> usernames.contains(session.identity().authid());
            killSessions(
                    security,
                    isChanged.and(session -> isSuperseded(security, session)),
                    0,
                    ACCOUNT_CHANGED);
        }
    }

    private synchronized Map<Uri, Set<String>> takeChangedUsers() {
        Map<Uri, Set<String>> taken = changedUsers;
        changedUsers = new HashMap<>();
        return taken;
    }

    private synchronized void addChangedUser(Uri realm, String username) {
        changedUsers.computeIfAbsent(realm, uri -> new HashSet<>()).add(username);
    }

    /** Disabled and deleted users are handled immediately, with an exemption for the caller. */
    private static boolean isSuperseded(StoredRealmSecurity security, Session session) {
        Identity identity = session.identity();
        // The account is read last, because the user may be disabled between the two reads.
        return identity.authprovider().equals(Identity.REALM_USER)
                && isStale(security, session)
                && security.exactAccount(identity.authid()).filter(Account::isEnabled).isPresent();
    }

    private static boolean isStale(StoredRealmSecurity security, Session session) {
        Identity identity = session.identity();
        if (!identity.authprovider().equals(Identity.REALM_USER)) {
            String authid = PrincipalNames.normalize(identity.authid());
            return hasAuthidIn(Set.of(authid), session)
                    && security.account(authid).filter(found -> !found.isEnabled()).isPresent();
        }
        return identity.authentication() == null
                ? security.account(identity).isEmpty()
                : security.bind(identity, session.id()).isEmpty();
    }

    /**
     * Records the pending events, whose changes are handled when the events arrive with the
     * caller's session ID.
     */
    @Override
    public void onPendingEvents(List<SecurityEvent> events) {
        pendingEvents = List.copyOf(events);
    }

    /**
     * Handles changes that no session requested, such as those from the realm file or a restored
     * backup.
     */
    private void onUserStored(StoredRealmSecurity security, Uri realm, String username) {
        addChangedUser(security.uri(), username);
        boolean hasPendingEvent =
                pendingEvents.stream().anyMatch(event -> affectsUser(event, realm, username));
        boolean isRealmUser =
                security.uri().equals(realm) || records.hasUser(security.uri(), username);
        if (!hasPendingEvent && isRealmUser) {
            Optional<Account> account = security.exactAccount(username);
            if (account.filter(Account::isEnabled).isEmpty()) {
                killDisabledOrDeleted(security, realm, username, account, 0);
            }
        }
    }

    private static boolean affectsUser(SecurityEvent event, Uri realm, String username) {
        return event.realm().equals(realm)
                && USER_CHANGE_TOPICS.contains(event.topic())
                && event.arguments().get(1).equals(username);
    }

    @Override
    public void onEvent(SecurityEvent event) {
        if (USER_CHANGE_TOPICS.contains(event.topic())) {
            onUserChanged(
                    event.realm(),
                    event.arguments().get(1),
                    event.callerSessionId(),
                    event.topic().equals(CREDENTIALS_CHANGED));
        }
    }

    private void onUserChanged(
            Uri realm, String username, long callerSessionId, boolean credentialsChanged) {
        Uri credentialRealm =
                records.findUser(realm, username).map(UserRecord::ssoRealmUri).orElse(realm);
        for (StoredRealmSecurity security : directory.realms()) {
            if (security.usesUsersOf(realm) || security.usesUsersOf(credentialRealm)) {
                Optional<Account> account = security.exactAccount(username);
                if (account.filter(Account::isEnabled).isEmpty()) {
                    killDisabledOrDeleted(security, realm, username, account, callerSessionId);
                } else if (credentialsChanged
                        && account.get().credentialRealm(security.uri()).equals(credentialRealm)) {
                    killSessions(
                            security,
                            session -> isUser(username, session),
                            callerSessionId,
                            "the credentials have changed");
                }
            }
        }
    }

    private void killDisabledOrDeleted(
            StoredRealmSecurity security,
            Uri realm,
            String username,
            Optional<Account> account,
            long exemptSessionId) {
        boolean isRealmUser = account.isPresent() || security.uri().equals(realm);
        var names = new HashSet<>(Set.of(username));
        account.ifPresent(found -> names.addAll(found.user().aliases()));
        killSessions(
                security,
                session -> isRealmUser ? hasAuthidIn(names, session) : isUser(username, session),
                exemptSessionId,
                "the user was disabled or deleted");
    }

    private void killSessions(
            StoredRealmSecurity security,
            Predicate<Session> filter,
            long exemptSessionId,
            String message) {
        SessionTerminator current = terminator;
        if (current != null) {
            current.terminate(
                    security.uri(),
                    session -> session.id() != exemptSessionId && filter.test(session),
                    WampError.KILLED,
                    message);
        }
    }

    private static boolean isUser(String username, Session session) {
        Identity identity = session.identity();
        return identity.authprovider().equals(Identity.REALM_USER)
                && identity.authid().equals(username);
    }

    /**
     * Matches sessions by authid, except anonymous sessions and local ones, for which the opening
     * bundle is responsible.
     */
    private static boolean hasAuthidIn(Set<String> names, Session session) {
        Identity identity = session.identity();
        return !identity.authrole().equals(PrincipalNames.ANONYMOUS)
                && !session.connection().transport().equals(ConnectionInfo.LOCAL)
                && names.contains(PrincipalNames.normalize(identity.authid()));
    }
}
