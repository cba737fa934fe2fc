package io.patchbay.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.PlainSecretExchange;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tests {@code wamp.session.renew} with a plug-in method whose outcomes the test supplies. */
class SessionRenewalTest {
    private static final String RENEW = "wamp.session.renew";

    private final RouterKit kit = new RouterKit();
    private CompletableFuture<AuthOutcome> outcome = CompletableFuture.completedFuture(accepted());
    private final TestClient client = join("ticket");

    @AfterEach
    void close() {
        kit.close();
    }

    private static AuthOutcome accepted() {
        var expiry =
                Authentication.unbound(
                        Uri.of(RouterKit.REALM), Instant.now().getEpochSecond() + 900);
        return new AuthOutcome.Accepted(
                Identity.ofExternal("joe", List.of("staff"), "ticket", "test")
                        .withAuthentication(expiry));
    }

    private TestClient join(String method) {
        kit.addAuthMethod(method, request -> new PlainSecretExchange(secret -> outcome));
        TestClient joining = kit.connect();
        joining.send(
                new Message.Hello(
                        Uri.of(RouterKit.REALM),
                        TestClient.ALL_ROLES
                                .with("authmethods", List.of(method))
                                .with("authid", "joe")));
        joining.next(Message.Challenge.class);
        joining.send(new Message.Authenticate("first", Dict.EMPTY));
        joining.next(Message.Welcome.class);
        return joining;
    }

    private static Uri error(TestClient caller, Object... args) {
        caller.call(RENEW, args);
        return caller.next(Message.Error.class).error();
    }

    @Test
    void callsAndEventsContinueDuringRenewal() {
        TestClient peer = kit.join();
        peer.register("save");
        client.subscribe("saved");
        long save = client.call("save");
        outcome = new CompletableFuture<>();
        long renewal = client.call(RENEW, "second");
        assertThat(error(client, "third")).isEqualTo(WampError.UNAVAILABLE);
        peer.publish("saved");
        client.next(Message.Event.class);

        outcome.complete(accepted());
        assertThat(client.next(Message.Result.class).request()).isEqualTo(renewal);
        peer.yield(peer.next(Message.Invocation.class).request());
        assertThat(client.next(Message.Result.class).request()).isEqualTo(save);
    }

    @Test
    void failuresLeaveSessionRenewable() {
        assertThat(error(client)).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(error(client, "x".repeat(70_000))).isEqualTo(WampError.AUTHENTICATION_FAILED);
        outcome = CompletableFuture.completedFuture(new AuthOutcome.Rejected());
        assertThat(error(client, "second")).isEqualTo(WampError.AUTHENTICATION_FAILED);
        outcome =
                CompletableFuture.failedFuture(
                        new WampException(WampError.UNAVAILABLE, Payload.EMPTY));
        assertThat(error(client, "second")).isEqualTo(WampError.UNAVAILABLE);

        outcome = new CompletableFuture<>();
        client.call(RENEW, "second");
        kit.settle();
        kit.advance(Duration.ofSeconds(10));
        assertThat(client.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        outcome.complete(accepted());
        long renewal = client.call(RENEW, "second");
        assertThat(client.next(Message.Result.class).request()).isEqualTo(renewal);
    }

    @Test
    void throttlesGuesses() {
        TestClient guesser = join("broken");
        outcome = CompletableFuture.completedFuture(new AuthOutcome.Rejected());
        for (int i = 0; i < 5; i++) {
            assertThat(error(guesser, "guess")).isEqualTo(WampError.AUTHENTICATION_FAILED);
        }
        assertThat(error(guesser, "guess")).isEqualTo(WampError.UNAVAILABLE);
    }

    @Test
    void refusesMethodThatIgnoresCredential() {
        kit.addAuthMethod("broken", request -> AuthExchange.completed(accepted()));
        TestClient unchallenged = kit.connect();
        unchallenged.join(
                RouterKit.REALM, TestClient.ALL_ROLES.with("authmethods", List.of("broken")));
        assertThat(error(unchallenged, "anything")).isEqualTo(WampError.AUTHENTICATION_FAILED);
    }

    @Test
    void noClientReceivesCredential() {
        TestClient spy = kit.join();
        spy.send(new Message.Register(spy.nextRequest(), Dict.EMPTY, Uri.of(RENEW)));
        assertThat(spy.next(Message.Error.class).error()).isEqualTo(WampError.INVALID_URI);
        spy.register(".session.renew", Dict.of("match", "wildcard"));
        client.call(RENEW, "second");
        client.next(Message.Result.class);
        assertThat(error(spy, "second")).isEqualTo(WampError.AUTHENTICATION_FAILED);
    }

    @Test
    void releasesRenewalOfClosedSession() {
        outcome = new CompletableFuture<>();
        client.call(RENEW, "second");
        kit.settle();
        client.disconnect();
        outcome.complete(accepted());
        kit.settle();
        assertThat(kit.realm().sessionCount()).isZero();
    }
}
