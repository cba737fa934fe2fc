package io.patchbay.security.realm;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Session;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.spi.session.SessionTerminator;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.token.PresentedToken;
import io.patchbay.spi.token.TokenRecord;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Kills the sessions on this node whose ticket or token has expired or was revoked on any node. A
 * realm's sessions are scanned only if one of its tokens has changed or is due to expire.
 * Thread-safe, but {@link #sweep} must not be called concurrently.
 */
public final class TokenSessionCloser {
    /** The pause between sweeps. It bounds both the delay of a revocation and the scan rate. */
    public static final Duration INTERVAL = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(TokenSessionCloser.class);

    private final StoredRealmDirectory directory;
    private final RecordView records;
    private final InstantSource clock;
    private final LongAdder expired = new LongAdder();
    private final LongAdder revoked = new LongAdder();
    private volatile @Nullable SessionTerminator terminator;

    /** The token records that were written or removed since the last sweep. Guarded by this. */
    private Set<RecordId> changed = new HashSet<>();

    /** When to check the sessions of replaced tickets again, in epoch seconds. Guarded by this. */
    private final Map<RecordId, Long> renewalDeadlines = new HashMap<>();

    /** The terminator of the last complete sweep. With any other, changes may have been missed. */
    private @Nullable SessionTerminator lastTerminator;

    public TokenSessionCloser(
            StoredRealmDirectory directory, RecordView records, InstantSource clock) {
        this.directory = directory;
        this.records = records;
        this.clock = clock;
    }

    /** Sets the service that kills sessions, or {@code null} if it is unavailable. */
    public void setTerminator(@Nullable SessionTerminator current) {
        terminator = current;
    }

    /** Records the changes to tickets and OAuth 2 grants in a local or replicated commit. */
    public void onCommit(List<Change> changes) {
        for (Change change : changes) {
            if (change.map().equals(RecordId.TICKETS) || change.map().equals(RecordId.TOKENS)) {
                RecordId id = RecordId.of(change);
                synchronized (this) {
                    changed.add(id);
                }
                if (change.value() == null) {
                    invalidatePermissions(id);
                }
            }
        }
    }

    /** Stops session pools from reusing the holder's sessions before the next sweep. */
    private void invalidatePermissions(RecordId token) {
        var issuer = token.realm();
        for (StoredRealmSecurity security : directory.realms()) {
            if (security.usesUsersOf(issuer)) {
                security.userChanged(token.tokenHolder());
            }
        }
    }

    private synchronized Set<RecordId> takeChanged() {
        Set<RecordId> taken = changed;
        changed = new HashSet<>();
        long now = clock.instant().getEpochSecond();
        renewalDeadlines.forEach(
                (id, deadline) -> {
                    if (deadline <= now) {
                        taken.add(id);
                    }
                });
        taken.forEach(renewalDeadlines::remove);
        return taken;
    }

    /** Kills the affected sessions. Must not be called on an event loop. Never throws. */
    public void sweep() {
        Set<RecordId> tokens = takeChanged();
        SessionTerminator current = terminator;
        boolean checksAll = current != lastTerminator;
        lastTerminator = null;
        if (current == null) {
            return;
        }
        try {
            var issuers = tokens.stream().map(RecordId::realm).collect(Collectors.toSet());
            for (StoredRealmSecurity security : directory.realms()) {
                if (checksAll) {
                    closeRevoked(current, security, token -> true);
                } else if (security.tokenSessions().hasRevocable.get()
                        && issuers.stream().anyMatch(security::usesUsersOf)) {
                    closeRevoked(current, security, token -> tokens.contains(RecordId.of(token)));
                }
                closeExpired(current, security, checksAll);
            }
            lastTerminator = current;
        } catch (RuntimeException e) {
            LOG.error("Failed to close sessions with expired or revoked tokens; will retry", e);
        }
    }

    private void closeRevoked(
            SessionTerminator current,
            StoredRealmSecurity security,
            Predicate<TokenRecord> isChanged) {
        security.tokenSessions().hasRevocable.set(false);
        Predicate<TokenRecord> isRemoved =
                isChanged.and(records::isRevoked).and(token -> !deferForRenewal(token));
        Predicate<Authentication> isRevoked =
                verified -> {
                    PresentedToken token = PresentedToken.of(verified);
                    if (token == null) {
                        return false;
                    }
                    // An expired record may be discarded, which is no revocation.
                    return isRemoved.test(token.current())
                            || token.predecessors().entrySet().stream()
                                    .anyMatch(
                                            old ->
                                                    isRemoved.test(old.getKey())
                                                            && clock.instant().getEpochSecond()
                                                                    < old.getValue());
                };
        revoked.add(close(current, security, isRevoked, "the ticket or token was revoked"));
    }

    /**
     * Returns whether the sessions of a replaced ticket still have time, and schedules their end.
     */
    private boolean deferForRenewal(TokenRecord token) {
        long deadline = records.renewalDeadline(token);
        if (deadline <= clock.instant().getEpochSecond()) {
            return false;
        }
        RecordId id = RecordId.of(token);
        boolean isFirst;
        synchronized (this) {
            isFirst = !renewalDeadlines.containsKey(id);
            renewalDeadlines.merge(id, deadline, Math::min);
        }
        if (isFirst) {
            invalidatePermissions(id);
        }
        return true;
    }

    private void closeExpired(
            SessionTerminator current, StoredRealmSecurity security, boolean checksAll) {
        long now = clock.instant().getEpochSecond();
        TokenSessionTracker tracker = security.tokenSessions();
        boolean closesAll = security.policy().closesOnTokenExpiry();
        AtomicLong nextExpiry = closesAll ? tracker.nextExpiry : tracker.nextEnforcedExpiry;
        if (checksAll || nextExpiry.get() <= now) {
            nextExpiry.set(Authentication.NO_EXPIRY);
            Predicate<Authentication> isExpired =
                    verified ->
                            verified.expiresAt() <= now
                                    && (closesAll || verified.isExpiryEnforced());
            expired.add(close(current, security, isExpired, "the ticket or token has expired"));
        }
    }

    /** Kills the matching sessions and tracks the others again. */
    private static int close(
            SessionTerminator current,
            StoredRealmSecurity security,
            Predicate<Authentication> condition,
            String message) {
        Predicate<Session> filter =
                session -> {
                    Authentication verified = session.identity().authentication();
                    if (verified == null) {
                        return false;
                    }
                    boolean matches = condition.test(verified);
                    if (!matches) {
                        security.tokenSessions().track(verified);
                    }
                    return matches;
                };
        return current.terminate(security.uri(), filter, WampError.KILLED, message);
    }

    public void collect(MetricSource.Sink sink) {
        String name = "patchbay_token_sessions_closed_total";
        String help =
                "Sessions closed because their ticket or token had `expired` or was" + " `revoked`";
        sink.counter(name, help, expired.sum(), "reason", "expired");
        sink.counter(name, help, revoked.sum(), "reason", "revoked");
    }
}
