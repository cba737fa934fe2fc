package io.patchbay.gateway.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.http.spi.HttpCredentials;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

class SessionPoolTest {
    private static final ConnectionInfo CONNECTION =
            new ConnectionInfo("http", "test", new InetSocketAddress(0), false, List.of());

    private final CompletableFuture<LocalSession> joined = new CompletableFuture<>();
    private final List<String> calls = new ArrayList<>();
    private final AtomicLong now = new AtomicLong();
    private final SessionPool pool =
            new SessionPool(new PendingJoinSessions(), Duration.ofSeconds(30), now::get);

    /** Logins stay pending until a test completes {@code joined}. */
    private final class PendingJoinSessions implements LocalSessions {
        @Override
        public CompletionStage<LocalSession> join(
                Uri realm,
                Dict hello,
                String secret,
                ConnectionInfo connection,
                Optional<EventLoopExecutor> loop) {
            calls.add("join");
            return joined;
        }

        @Override
        public Optional<LocalSession> open(Uri realm, Identity identity) {
            return Optional.empty();
        }

        @Override
        public Optional<Session> find(Uri realm, long id) {
            return Optional.empty();
        }

        @Override
        public ListenerRegistration watch(RealmListener listener) {
            return () -> {};
        }

        @Override
        public void reportFailedLogin(
                Uri realm, String method, ConnectionInfo connection, String reason) {}

        @Override
        public boolean isServing(Uri realm) {
            return true;
        }

        @Override
        public OptionalLong generation(Uri realm) {
            return OptionalLong.of(0);
        }
    }

    private SessionPool.PooledSession acquire(String method) {
        var credentials = new HttpCredentials(Dict.of("authmethods", List.of(method)), "secret");
        return pool.acquire(Uri.of("com.example"), credentials, CONNECTION, Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({
        "password, 29000, true",
        "password, 31000, false",
        "ticket, 900, true",
        "ticket, 1100, false",
        "oauth2, 1100, false",
        "cookie, 1100, false"
    })
    void reusesSessionWithinTtlOfAuthMethod(String method, long elapsedMs, boolean isReused) {
        SessionPool.PooledSession first = acquire(method);
        now.addAndGet(Duration.ofMillis(elapsedMs).toNanos());

        assertThat(acquire(method) == first).isEqualTo(isReused);
    }

    @Test
    void wrongGuessEvictsSessionOfSameUser() {
        SessionPool.PooledSession joe = acquire("joe", "secret");
        acquire("ann", "guess");
        assertThat(acquire("joe", "secret")).isSameAs(joe);

        assertThat(acquire("joe", "guess")).isNotSameAs(joe);
        assertThat(acquire("joe", "secret")).isNotSameAs(joe);
    }

    private SessionPool.PooledSession acquire(String user, String password) {
        Dict hello = Dict.of("authmethods", List.of("password")).with("authid", user);
        return pool.acquire(
                Uri.of("com.example"),
                new HttpCredentials(hello, password),
                CONNECTION,
                Optional.empty());
    }

    private static <T> T fake(Class<T> type, Function<String, Object> results) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, args) -> results.apply(method.getName())));
    }

    @Test
    void closesExpiredSessionBeforeItsReplacementJoins() {
        joined.complete(
                fake(
                        LocalSession.class,
                        method -> {
                            calls.add(method);
                            return method.equals("identity")
                                    ? Identity.ofUser("joe", "ticket")
                                    : null;
                        }));
        acquire("ticket").release();
        now.addAndGet(Duration.ofSeconds(2).toNanos());

        acquire("ticket");

        assertThat(calls).containsSubsequence("join", "close", "join");
    }

    @Test
    void openSessionIsNotReusedAfterItsUserChanges() {
        var isCurrent = new AtomicBoolean(true);
        SessionPermissions permissions = fake(SessionPermissions.class, method -> isCurrent.get());
        completeLogin(permissions, Authentication.NO_EXPIRY);
        SessionPool.PooledSession first = acquire("password");
        assertThat(acquire("password")).isSameAs(first);

        isCurrent.set(false);

        assertThat(acquire("password")).isNotSameAs(first);
    }

    private void completeLogin(SessionPermissions permissions, long expiresAt) {
        Identity identity =
                Identity.ofUser("joe", "ticket")
                        .withAuthentication(
                                Authentication.unbound(Uri.of("com.example"), expiresAt));
        joined.complete(
                fake(
                        LocalSession.class,
                        Map.of("permissions", permissions, "isOpen", true, "identity", identity)
                                ::get));
    }

    @Test
    void openSessionIsNotReusedAfterItsTokenExpires() {
        completeLogin(fake(SessionPermissions.class, method -> true), 1);

        assertThat(acquire("ticket")).isNotSameAs(acquire("ticket"));
    }
}
