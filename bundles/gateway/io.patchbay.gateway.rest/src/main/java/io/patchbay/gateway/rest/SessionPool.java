package io.patchbay.gateway.rest;

import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.http.spi.HttpCredentials;
import io.patchbay.support.concurrent.InFlightCounter;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;

import javax.crypto.Mac;

/**
 * A pool of authenticated sessions that avoids a login per request. Requests with the same realm,
 * credentials, listener, client address and event loop share a session for a limited time; the
 * session runs on that event loop.
 *
 * <p>A session is not reused once its realm has closed it, its permissions have changed or its
 * token has expired. Tokens are also verified again after one second, because an issuer's keys or a
 * dynamic authenticator's decision can change unnoticed. Thread-safe.
 */
final class SessionPool implements AutoCloseable {
    private static final int MAX_SESSIONS = 10_000;

    /** Authentication methods whose credentials can expire or be revoked. */
    private static final Set<String> TOKEN_METHODS = Set.of("ticket", "cookie", "oauth2", "jwt");

    private static final long TOKEN_TTL_NANOS = Duration.ofSeconds(1).toNanos();

    private final LocalSessions sessions;
    private final long ttlNanos;
    private final LongSupplier clock;
    private final byte[] key = RandomSecrets.bytes(32);
    private final Map<PoolKey, PooledSession> pool = new ConcurrentHashMap<>();
    private final InFlightCounter inUse = new InFlightCounter();
    private volatile boolean isClosed;

    /** Identifies a pooled session. Holds an HMAC of the credentials instead of the secret. */
    private record PoolKey(
            Uri realm,
            String listener,
            String address,
            String digest,
            Optional<EventLoopExecutor> loop) {}

    SessionPool(LocalSessions sessions, Duration ttl, LongSupplier clock) {
        this.sessions = sessions;
        this.ttlNanos = ttl.toNanos();
        this.clock = clock;
    }

    /**
     * Returns a pooled or new session. The caller must call {@link PooledSession#release} when the
     * request has completed.
     */
    PooledSession acquire(
            Uri realm,
            HttpCredentials credentials,
            ConnectionInfo connection,
            Optional<EventLoopExecutor> loop) {
        String digest = digest(credentials, credentials.secret(), connection);
        // Passwords of one user share an entry, so that a wrong guess evicts the session. Otherwise
        // a throttled client could go on guessing until it hits a pooled password.
        String entry =
                isToken(credentials) || credentials.secret().isEmpty()
                        ? digest
                        : digest(credentials, "", connection);
        var poolKey =
                new PoolKey(
                        realm,
                        connection.listener(),
                        String.valueOf(connection.address()),
                        entry,
                        loop);
        PooledSession existing = pool.get(poolKey);
        if (existing != null && existing.key.equals(digest) && existing.tryRetain()) {
            inUse.increment();
            return existing;
        }
        if (existing != null) {
            existing.retire(); // before the join, so that its place in the session quota is free
        }
        var created =
                new PooledSession(
                        digest,
                        sessions.join(
                                realm, credentials.hello(), credentials.secret(), connection, loop),
                        clock.getAsLong() + ttlNanos(credentials));
        inUse.increment();
        if (pool.size() < MAX_SESSIONS) {
            PooledSession replaced = pool.put(poolKey, created);
            if (replaced != null) {
                replaced.retire();
            }
        } else {
            created.retire();
        }
        if (isClosed) {
            created.retire();
        }
        return created;
    }

    private long ttlNanos(HttpCredentials credentials) {
        return isToken(credentials) ? Math.min(ttlNanos, TOKEN_TTL_NANOS) : ttlNanos;
    }

    private static boolean isToken(HttpCredentials credentials) {
        return !Collections.disjoint(credentials.hello().strings("authmethods"), TOKEN_METHODS);
    }

    private String digest(HttpCredentials credentials, String secret, ConnectionInfo connection) {
        if (credentials == HttpCredentials.ANONYMOUS) {
            return "";
        }
        try {
            Mac mac = Hashes.newHmacSha256(key);
            mac.update(String.valueOf(credentials.hello()).getBytes(StandardCharsets.UTF_8));
            mac.update((byte) 0);
            mac.update(secret.getBytes(StandardCharsets.UTF_8));
            for (String cookie : connection.cookies().values()) {
                mac.update((byte) 0);
                mac.update(cookie.getBytes(StandardCharsets.UTF_8));
            }
            if (!connection.peerCertificates().isEmpty()) {
                mac.update(connection.peerCertificates().getFirst().getEncoded());
            }
            return Base64.getEncoder().encodeToString(mac.doFinal());
        } catch (GeneralSecurityException e) {
            // every JDK provides HmacSHA256, and peer certificates are already encoded
            throw new IllegalStateException(e);
        }
    }

    /** Evicts expired, failed and closed sessions. */
    void evictExpired() {
        for (Iterator<PooledSession> iterator = pool.values().iterator(); iterator.hasNext(); ) {
            PooledSession pooled = iterator.next();
            if (!pooled.isReusable()) {
                iterator.remove();
                pooled.retire();
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        pool.values().forEach(PooledSession::retire);
        pool.clear();
    }

    /**
     * Blocks until all sessions are released or the timeout expires, and returns how many are not.
     */
    int awaitReleased(Duration timeout) {
        return inUse.await(timeout);
    }

    /** A reference-counted session. */
    final class PooledSession {
        private final String key;
        private final CompletionStage<LocalSession> session;
        private final long expiresAtNanos;
        private int refCount = 1;
        private boolean isRetired;

        /**
         * The rights at login. The realm keeps a session open that changes its own password, so
         * stale rights force a new login. The reference is weak, because they hold a replaced
         * policy.
         */
        private volatile WeakReference<@Nullable SessionPermissions> permissions =
                new WeakReference<>(null);

        /** The expiry of the session's ticket or token, in seconds since the epoch. */
        private volatile long tokenExpiresAt = Authentication.NO_EXPIRY;

        PooledSession(String key, CompletionStage<LocalSession> session, long expiresAtNanos) {
            this.key = key;
            this.session =
                    session.thenApply(
                            joined -> {
                                permissions = new WeakReference<>(joined.permissions());
                                Authentication verified = joined.identity().authentication();
                                if (verified != null) {
                                    tokenExpiresAt = verified.expiresAt();
                                }
                                return joined;
                            });
            this.expiresAtNanos = expiresAtNanos;
        }

        /** Returns a digest that identifies the credentials without revealing them. */
        String key() {
            return key;
        }

        /**
         * Returns the session. The stage fails with {@code WampException} if the join is rejected,
         * for example for an unknown user.
         */
        CompletionStage<LocalSession> session() {
            return session;
        }

        /**
         * Returns whether the session has joined, and neither the realm nor the pool has closed it.
         */
        boolean isOpen() {
            var joined = session.toCompletableFuture();
            return !isClosed
                    && joined.state() == Future.State.SUCCESS
                    && joined.resultNow().isOpen();
        }

        private boolean isReusable() {
            var joined = session.toCompletableFuture();
            SessionPermissions atLogin = permissions.get();
            return clock.getAsLong() - expiresAtNanos < 0
                    && System.currentTimeMillis() / 1000 < tokenExpiresAt
                    && (atLogin == null || atLogin.isCurrent())
                    && !joined.isCompletedExceptionally()
                    && (!joined.isDone() || isUnchanged(joined.join()));
        }

        /** The permissions are another instance after the security bundle was replaced. */
        @SuppressWarnings("ReferenceEquality")
        private boolean isUnchanged(LocalSession joined) {
            return joined.isOpen() && joined.permissions() == permissions.get();
        }

        private synchronized boolean tryRetain() {
            if (isRetired || !isReusable()) {
                return false;
            }
            refCount++;
            return true;
        }

        synchronized void release() {
            refCount--;
            inUse.decrement();
            closeIfUnused();
        }

        private synchronized void retire() {
            isRetired = true;
            closeIfUnused();
        }

        private void closeIfUnused() {
            if (isRetired && refCount == 0) {
                session.thenAccept(LocalSession::close);
            }
        }
    }
}
