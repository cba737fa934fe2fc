package io.patchbay.security;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.SessionCloser;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.realm.TokenSessionCloser;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.security.token.TokenRevoker;
import io.patchbay.spi.session.SessionTerminator;
import io.patchbay.support.concurrent.Threads;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Ends the sessions of this node that a change on any node has invalidated: those of changed users
 * ({@link SessionCloser}) and of expired or revoked tokens ({@link TokenSessionCloser}).
 * Thread-safe.
 */
final class SessionRevoker implements AutoCloseable {
    /** Its own thread, so that loading the realm file cannot delay a revocation. */
    private final ScheduledExecutorService sweeper =
            Executors.newSingleThreadScheduledExecutor(Threads.factory("patchbay-security-tokens"));

    private final TokenRevoker tokenRevoker;
    private final SessionCloser userSessions;
    private final TokenSessionCloser tokenSessions;
    private final ListenerRegistration registration;

    SessionRevoker(
            StoredRealmDirectory directory,
            SecurityRepository repository,
            OperationExecutor executor) {
        this.tokenRevoker = new TokenRevoker(directory, repository, executor);
        this.userSessions = new SessionCloser(directory, repository);
        this.tokenSessions = new TokenSessionCloser(directory, repository, InstantSource.system());
        executor.addListener(userSessions);
        this.registration = repository.listen(tokenSessions::onCommit);
        long interval = TokenSessionCloser.INTERVAL.toMillis();
        sweeper.scheduleWithFixedDelay(this::sweep, 0, interval, TimeUnit.MILLISECONDS);
        sweeper.scheduleWithFixedDelay(
                () -> tokenRevoker.removeAbandoned(Instant.now().getEpochSecond()),
                1,
                1,
                TimeUnit.HOURS);
    }

    /** Sets the service that kills sessions, or {@code null}, and catches up on missed changes. */
    void setTerminator(@Nullable SessionTerminator terminator) {
        userSessions.setTerminator(terminator);
        tokenSessions.setTerminator(terminator);
        userSessions.closeStaleSessions();
    }

    private void sweep() {
        tokenSessions.sweep();
        userSessions.sweep();
    }

    void collect(MetricSource.Sink sink) {
        tokenSessions.collect(sink);
    }

    @Override
    public void close() {
        sweeper.shutdown();
        registration.close();
        tokenRevoker.close();
    }
}
