package io.patchbay.gateway;

import io.patchbay.api.realm.Rights;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.Loop;
import io.patchbay.http.Credentials;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The sessions by which requests act. One that was opened serves all requests with the same
 * credentials from the same address for a short time, so that not every request logs in, and lives
 * on the loop of their connections. A session that its realm ends, because its user changes say, is
 * not used again. It does not end with the ticket or token that it was opened by: such a one is
 * checked again after a second. Any thread.
 */
final class Logins implements AutoCloseable {
    private static final String HMAC = "HmacSHA256";
    private static final int SESSIONS_MAX = 10_000;

    /** How credentials are checked that expire, or can be revoked. */
    private static final Set<String> PASSING = Set.of("ticket", "cookie", "oauth2", "jwt");

    private static final long PASSING_NANOS = Duration.ofSeconds(1).toNanos();

    private final LocalSessions sessions;
    private final long reuseNanos;
    private final LongSupplier clock;
    private final SecretKeySpec key = new SecretKeySpec(random(), HMAC);
    private final Map<Login, Shared> open = new ConcurrentHashMap<>();

    /** Secrets are kept as their digest. */
    private record Login(Uri realm, String address, String secret, Optional<Loop> loop) {}

    Logins(LocalSessions sessions, Duration reuse, LongSupplier clock) {
        this.sessions = sessions;
        this.reuseNanos = reuse.toNanos();
        this.clock = clock;
    }

    private static byte[] random() {
        byte[] bytes = new byte[32];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }

    /** To be given back by {@link Shared#release} once nothing goes on in the session any more. */
    Shared of(Uri realm, Credentials credentials, ConnectionInfo connection, Optional<Loop> loop) {
        var login =
                new Login(
                        realm,
                        String.valueOf(connection.address()),
                        digest(credentials, connection),
                        loop);
        Shared known = open.get(login);
        if (known != null && known.take()) {
            return known;
        }
        var fresh =
                new Shared(
                        login.secret,
                        sessions.join(
                                realm, credentials.hello(), credentials.answer(), connection, loop),
                        clock.getAsLong() + reuseNanos(credentials));
        if (open.size() < SESSIONS_MAX) {
            Shared replaced = open.put(login, fresh);
            if (replaced != null) {
                replaced.retire();
            }
        } else {
            fresh.retire();
        }
        return fresh;
    }

    private long reuseNanos(Credentials credentials) {
        List<String> methods = credentials.hello().strings("authmethods");
        return Collections.disjoint(methods, PASSING)
                ? reuseNanos
                : Math.min(reuseNanos, PASSING_NANOS);
    }

    private String digest(Credentials credentials, ConnectionInfo connection) {
        if (credentials == Credentials.ANONYMOUS) {
            return "";
        }
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(key);
            mac.update(String.valueOf(credentials.hello()).getBytes(StandardCharsets.UTF_8));
            mac.update((byte) 0);
            mac.update(credentials.answer().getBytes(StandardCharsets.UTF_8));
            for (String cookie : connection.cookies().values()) {
                mac.update((byte) 0);
                mac.update(cookie.getBytes(StandardCharsets.UTF_8));
            }
            if (!connection.peerCertificates().isEmpty()) {
                mac.update(connection.peerCertificates().getFirst().getEncoded());
            }
            return Base64.getEncoder().encodeToString(mac.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // each JDK has it, and certificates came encoded
        }
    }

    /** Lets go of those that were open long enough. */
    void sweep() {
        for (Iterator<Shared> all = open.values().iterator(); all.hasNext(); ) {
            Shared shared = all.next();
            if (!shared.isFresh()) {
                all.remove();
                shared.retire();
            }
        }
    }

    @Override
    public void close() {
        open.values().forEach(Shared::retire);
        open.clear();
    }

    /** A session, and how many use it. */
    final class Shared {
        private final String key;
        private final CompletionStage<LocalSession> session;
        private final long until;
        private int users = 1;
        private boolean isRetired;

        /**
         * The rights at login. The realm keeps a session open that changes its own password, so
         * stale rights force a new login.
         */
        private volatile @Nullable Rights rights;

        Shared(String key, CompletionStage<LocalSession> session, long until) {
            this.key = key;
            this.session =
                    session.thenApply(
                            joined -> {
                                rights = joined.rights();
                                return joined;
                            });
            this.until = until;
        }

        /** The same for the same credentials; tells nothing of them. */
        String key() {
            return key;
        }

        /** Fails with {@code WampFailure} if there is no such user, say. */
        CompletionStage<LocalSession> session() {
            return session;
        }

        private boolean isFresh() {
            var joined = session.toCompletableFuture();
            Rights atLogin = rights;
            return clock.getAsLong() - until < 0
                    && (atLogin == null || atLogin.areCurrent())
                    && !joined.isCompletedExceptionally()
                    && (!joined.isDone() || joined.join().isOpen());
        }

        private synchronized boolean take() {
            if (isRetired || !isFresh()) {
                return false;
            }
            users++;
            return true;
        }

        synchronized void release() {
            users--;
            closeIfUnused();
        }

        private synchronized void retire() {
            isRetired = true;
            closeIfUnused();
        }

        private void closeIfUnused() {
            if (isRetired && users == 0) {
                session.thenAccept(LocalSession::close);
            }
        }
    }
}
