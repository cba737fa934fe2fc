package io.patchbay.core.local;

import static io.patchbay.wamp.Payload.EMPTY;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

class LocalHandshakeClientTest {
    private final RouterKit kit = new RouterKit();

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    @Test
    void joinsWithValidSignature() {
        kit.handshakeService().add("ticket", ScriptedAuth.challenging("anonymous"));

        LocalSession session = join("ticket", "secret").join();

        assertThat(session.identity().authid()).isEqualTo("joe");
        assertThat(session.connection().transport()).isEqualTo("memory");
        assertThat(kit.realm().sessionCount()).isOne();
        session.close();
        kit.settle();
        assertThat(kit.realm().sessionCount()).isZero();
    }

    @Test
    void runsSessionOnRequestedLoop() {
        try (var twoLoopKit = new RouterKit(2)) {
            Dict hello = Dict.of("authmethods", List.of("anonymous"));
            Uri realm = Uri.of(RouterKit.REALM);
            Optional<EventLoopExecutor> second = Optional.of(twoLoopKit.loop(1));
            CompletableFuture<LocalSession> joining =
                    twoLoopKit
                            .localSessions()
                            .join(realm, hello, "", TestClient.local(), second)
                            .toCompletableFuture();
            twoLoopKit.settle();

            CompletableFuture<Boolean> inRequestedLoop =
                    joining.join()
                            .publish(realm, Dict.EMPTY, EMPTY)
                            .thenApply(published -> twoLoopKit.loop(1).inLoop())
                            .toCompletableFuture();
            twoLoopKit.settle();

            assertThat(inRequestedLoop).isCompletedWithValue(true);
            joining.join().close();
            twoLoopKit.settle();
        }
    }

    @Test
    void rejectsInvalidSignature() {
        kit.handshakeService().add("ticket", ScriptedAuth.challenging("anonymous"));

        assertRejected(join("ticket", "guess"), WampError.AUTHENTICATION_FAILED);
    }

    @Test
    void rejectsSecondChallenge() {
        CompletableFuture<AuthOutcome> challenge =
                CompletableFuture.completedFuture(new AuthOutcome.Challenge(Dict.EMPTY));
        kit.handshakeService()
                .add("ticket", new ScriptedAuth(() -> challenge, signature -> challenge));

        assertRejected(join("ticket", "secret"), WampError.AUTHENTICATION_FAILED);
    }

    @Test
    void appliesHelloTimeout() {
        kit.handshakeService().add("ticket", ScriptedAuth.neverCompleting());
        CompletableFuture<LocalSession> joining = join("ticket", "secret");
        assertThat(joining).isNotDone();

        kit.advance(Duration.ofSeconds(11));

        assertRejected(joining, WampError.UNAVAILABLE);
    }

    @Test
    void rejectsUnknownRealmAndMethod() {
        assertRejected(
                join(Uri.of("realm2"), Dict.of("authmethods", List.of("anonymous")), ""),
                WampError.NO_SUCH_REALM);
        assertRejected(join("unheard-of", ""), WampError.NO_MATCHING_AUTH_METHOD);
    }

    @Test
    void rejectsJoinWhileDraining() {
        kit.drain();

        assertRejected(join("anonymous", ""), WampError.UNAVAILABLE);
    }

    @Test
    void authenticatesWithoutSession() {
        kit.handshakeService().add("ticket", ScriptedAuth.challenging("anonymous"));

        assertThat(authenticate("secret").join().authid()).isEqualTo("joe");
        assertRejected(authenticate("guess"), WampError.AUTHENTICATION_FAILED);
        assertThat(kit.realm().sessionCount()).isZero();
    }

    @Test
    void reportsEndOfSessionAndThenReservesNoMemory() {
        LocalSession session = join("anonymous", "").join();
        assertThat(session.reserveMemory(100_000)).isTrue();
        assertThat(session.reserveMemory(1L << 50)).isFalse();
        assertThat(session.whenClosed().toCompletableFuture()).isNotDone();

        session.close();
        kit.settle();

        assertThat(session.whenClosed().toCompletableFuture()).isCompleted();
        assertThat(session.reserveMemory(1)).isFalse();
    }

    @Test
    void chargesResponseWhileItWaitsForTheLoop() {
        LocalSession session = join("anonymous", "").join();
        MemoryBudget memory = kit.realm().policy().memory().input();
        Uri procedure = Uri.of("com.example.download");
        var response = new CompletableFuture<Payload>();
        session.register(procedure, Dict.EMPTY, (details, payload) -> response);
        kit.settle();
        session.call(procedure, Dict.EMPTY, Payload.EMPTY);
        kit.settle();

        response.complete(Payload.of("x".repeat(100_000)));

        assertThat(memory.used()).isGreaterThan(100_000);
        kit.settle();
        assertThat(memory.used()).isZero();
        session.close();
        kit.settle();
    }

    private CompletableFuture<Identity> authenticate(String signature) {
        Dict hello = Dict.of("authid", "joe").with("authmethods", List.of("ticket"));
        Uri realm = Uri.of(RouterKit.REALM);
        var identity =
                kit.localSessions()
                        .authenticate(realm, hello, signature, TestClient.local(), Optional.empty())
                        .toCompletableFuture();
        kit.settle();
        return identity;
    }

    private CompletableFuture<LocalSession> join(String method, String signature) {
        Dict hello = Dict.of("authid", "joe").with("authmethods", List.of(method));
        return join(Uri.of(RouterKit.REALM), hello, signature);
    }

    private CompletableFuture<LocalSession> join(Uri realm, Dict hello, String signature) {
        var joining =
                kit.localSessions()
                        .join(realm, hello, signature, TestClient.local(), Optional.empty())
                        .toCompletableFuture();
        kit.settle();
        return joining;
    }

    private static void assertRejected(CompletableFuture<?> joining, Uri reason) {
        assertThatThrownBy(joining::join)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        WampException.class,
                        failure -> assertThat(failure.error()).isEqualTo(reason));
    }
}
