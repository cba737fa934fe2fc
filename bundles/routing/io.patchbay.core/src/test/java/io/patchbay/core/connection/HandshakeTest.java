package io.patchbay.core.connection;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.RealmAutoCreator;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

class HandshakeTest {
    private static final Duration PAST_HELLO_TIMEOUT = Duration.ofMillis(10_001);

    private final RouterKit kit = new RouterKit();

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    @Test
    void welcomeContainsFeaturesAndIdentity() {
        Message.Welcome welcome = kit.connect().join(RouterKit.REALM);

        assertThat(welcome.session()).isBetween(1L, 1L << 53);
        assertThat(welcome.details().asMap())
                .containsEntry("realm", "realm1")
                .containsEntry("agent", "Patchbay-test")
                .containsEntry("authid", "joe")
                .containsEntry("authrole", "anonymous")
                .containsEntry("authmethod", "test")
                .containsEntry("authprovider", "test")
                .doesNotContainKey("authextra");
        assertThat(welcome.details().dict("roles").dict("dealer").dict("features").asMap())
                .containsEntry("call_canceling", true);
        assertThat(welcome.details().dict("roles").dict("broker").dict("features").asMap())
                .containsEntry("publisher_exclusion", true);
    }

    @Test
    void autoCreatesUnknownRealm() {
        try (var operations = new OperationExecutor(kit.repository())) {
            var autoCreator = new RealmAutoCreator(operations);
            kit.handshakeService()
                    .setRealmCreator((uri, client) -> autoCreator.create(uri, Optional.empty(), 9));
            TestClient client = kit.connect();

            client.send(new Message.Hello(Uri.of("com.new"), TestClient.ALL_ROLES));
            await().until(
                            () -> {
                                kit.settle();
                                return client.connection().isClosed();
                            });

            assertThat(kit.realms().find(Uri.of("com.new"))).isPresent();
            assertAborted(client, WampError.NO_MATCHING_AUTH_METHOD);
        }
    }

    @Test
    void abortsIfRealmIsNotAutoCreated() {
        kit.handshakeService()
                .setRealmCreator((uri, client) -> CompletableFuture.completedStage(false));
        TestClient client = kit.connect();

        client.send(new Message.Hello(Uri.of("com.new"), TestClient.ALL_ROLES));
        kit.settle();

        assertAborted(client, WampError.NO_SUCH_REALM);
    }

    @Test
    void timesOutWithoutHello() {
        TestClient client = kit.connect();

        kit.advance(PAST_HELLO_TIMEOUT);

        assertAborted(client, WampError.PROTOCOL_VIOLATION);
    }

    @Test
    void timesOutWithoutAuthenticate() {
        kit.handshakeService().add("ticket", ScriptedAuth.challenging("all"));
        TestClient client = kit.connect();
        hello(client, TestClient.ALL_ROLES.with("authmethods", List.of("ticket")));
        client.next(Message.Challenge.class);

        kit.advance(PAST_HELLO_TIMEOUT);

        assertAborted(client, WampError.PROTOCOL_VIOLATION);
    }

    @Test
    void timesOutIfMethodNeverCompletes() {
        kit.handshakeService().add("ticket", ScriptedAuth.neverCompleting());
        TestClient client = kit.connect();
        hello(client, TestClient.ALL_ROLES.with("authmethods", List.of("ticket")));
        assertThat(client.received()).isEmpty();

        kit.advance(PAST_HELLO_TIMEOUT);

        client.expectDisconnect(CloseReason.TRY_AGAIN_LATER);
    }

    @Test
    void doesNotTimeOutEstablishedSession() {
        TestClient client = kit.join();

        kit.advance(Duration.ofDays(1));

        assertThat(client.received()).isEmpty();
        assertThat(client.connection().isClosed()).isFalse();
    }

    @Test
    void allowsSecondSessionOnSameConnection() {
        TestClient client = kit.join();
        client.subscribe("com.example.topic");
        client.send(new Message.Goodbye(Dict.EMPTY, WampError.CLOSE_REALM));
        client.next(Message.Goodbye.class);
        assertThat(kit.realm().broker().subscriptionCount()).isZero();

        client.join(RouterKit.REALM);

        assertThat(client.subscribe("com.example.topic")).isPositive();
        assertThat(kit.realm().sessionCount()).isOne();
    }

    @Test
    void closesIdleConnectionAfterGoodbye() {
        TestClient client = kit.join();
        client.send(new Message.Goodbye(Dict.EMPTY, WampError.CLOSE_REALM));
        client.next(Message.Goodbye.class);

        kit.advance(PAST_HELLO_TIMEOUT);

        assertThat(client.received()).isEmpty();
        assertThat(client.connection().closeReason()).isEqualTo(CloseReason.NORMAL);
    }

    @Test
    void timesOutSecondHandshake() {
        kit.handshakeService().add("ticket", ScriptedAuth.neverCompleting());
        TestClient client = kit.join();
        client.send(new Message.Goodbye(Dict.EMPTY, WampError.CLOSE_REALM));
        client.next(Message.Goodbye.class);
        hello(client, TestClient.ALL_ROLES.with("authmethods", List.of("ticket")));

        kit.advance(PAST_HELLO_TIMEOUT);

        client.expectDisconnect(CloseReason.TRY_AGAIN_LATER);
    }

    @Test
    void closesConnectionAfterGoodbyeTimeout() {
        TestClient client = kit.join();
        onLoop(client, () -> client.connection().handler().shutDown(WampError.KILLED));
        assertThat(client.next(Message.Goodbye.class).reason()).isEqualTo(WampError.KILLED);
        assertThat(client.connection().isClosed()).isFalse();

        kit.advance(Duration.ofMillis(2001));

        assertThat(client.connection().closeReason()).isEqualTo(CloseReason.GOING_AWAY);
    }

    @Test
    void closesHandshakeWithoutAbortOnShutdown() {
        kit.handshakeService().add("ticket", ScriptedAuth.neverCompleting());
        TestClient client = kit.connect();
        hello(client, TestClient.ALL_ROLES.with("authmethods", List.of("ticket")));
        kit.settle();

        onLoop(client, () -> client.connection().handler().shutDown(WampError.SYSTEM_SHUTDOWN));

        client.expectDisconnect(CloseReason.RESTARTING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "com..example", "has space", "sharp#", ".", "com.example."})
    void rejectsInvalidRealmUri(String realm) {
        TestClient client = kit.connect();

        client.send(new Message.Hello(Uri.of(realm), TestClient.ALL_ROLES));

        assertAborted(client, WampError.INVALID_URI);
    }

    @Test
    void rejectsUnknownRealm() {
        TestClient client = kit.connect();

        client.send(new Message.Hello(Uri.of("nowhere"), TestClient.ALL_ROLES));

        assertAborted(client, WampError.NO_SUCH_REALM);
    }

    @Test
    void truncatesAbortForOverlongRealm() {
        TestClient client = kit.connect(0, RouterKit.MSGPACK, 512, TestClient.local());

        client.send(new Message.Hello(Uri.of("x".repeat(100_000)), TestClient.ALL_ROLES));

        assertAborted(client, WampError.NO_SUCH_REALM);
    }

    @Test
    void abortsIfWelcomeExceedsClientSizeLimit() {
        kit.handshakeService()
                .add(
                        "anonymous",
                        new ScriptedAuth(
                                () ->
                                        CompletableFuture.completedStage(
                                                new AuthOutcome.Accepted(
                                                        new Identity(
                                                                "joe",
                                                                "anonymous",
                                                                "test",
                                                                "test",
                                                                Dict.of(
                                                                        "much",
                                                                        "x".repeat(1000))))),
                                signature -> new CompletableFuture<>()));
        TestClient client = kit.connect(0, RouterKit.MSGPACK, 512, TestClient.local());

        hello(client, TestClient.ALL_ROLES);

        assertAborted(client, WampError.PAYLOAD_SIZE_EXCEEDED);
        assertThat(kit.realm().sessionCount()).isZero();
    }

    @Test
    void abortsOnMissingRolesOrMalformedDetails() {
        for (Dict details :
                List.of(
                        Dict.EMPTY,
                        Dict.of("roles", Map.of()),
                        Dict.of("roles", Map.of("broker", Map.of())),
                        Dict.of("roles", "caller"),
                        Dict.of("roles", Map.of("callee", 1L)),
                        TestClient.ALL_ROLES.with("authmethods", "anonymous"),
                        TestClient.ALL_ROLES.with("authmethods", List.of(1L)),
                        TestClient.ALL_ROLES.with("authid", 1L),
                        TestClient.ALL_ROLES.with("agent", 1L))) {
            TestClient client = kit.connect();

            hello(client, details);

            assertAborted(client, WampError.PROTOCOL_VIOLATION);
        }
    }

    @Test
    void selectsMethodInClientPreferenceOrder() {
        kit.handshakeService().add("ticket", ScriptedAuth.accepting("all"));

        assertThat(roleOffering("ticket", "anonymous")).isEqualTo("all");
        assertThat(roleOffering("anonymous", "ticket")).isEqualTo("anonymous");
        assertThat(roleOffering("wampcra", "unheard-of", "ticket")).isEqualTo("all");
    }

    private String roleOffering(String... methods) {
        return kit.connect()
                .join(RouterKit.REALM, TestClient.ALL_ROLES.with("authmethods", List.of(methods)))
                .details()
                .string("authrole", "");
    }

    @Test
    void defaultsToAnonymous() {
        assertThat(kit.connect().join(RouterKit.REALM).details().string("authrole", ""))
                .isEqualTo("anonymous");
    }

    @Test
    void rejectsMethodsMissingFromRealmOrRouter() {
        kit.handshakeService().add("wampcra", ScriptedAuth.accepting("all"));
        for (String method : List.of("wampcra", "ticket", "")) {
            TestClient client = kit.connect();

            hello(client, TestClient.ALL_ROLES.with("authmethods", List.of(method)));

            assertAborted(client, WampError.NO_MATCHING_AUTH_METHOD);
        }
    }

    @Test
    void rejectsMethodFromDisallowedAddress() throws Exception {
        kit.handshakeService().add("ticket", ScriptedAuth.accepting("all"));
        InetAddress disallowedAddress = InetAddress.getByName("192.0.2.1");
        TestClient client =
                kit.connect(0, RouterKit.MSGPACK, 1 << 20, TestClient.from(disallowedAddress));

        hello(client, TestClient.ALL_ROLES.with("authmethods", List.of("ticket")));

        assertAborted(client, WampError.NO_MATCHING_AUTH_METHOD);
    }

    @Test
    void acceptsValidSignature() {
        TestClient client = challenged();

        client.send(new Message.Authenticate("secret", Dict.EMPTY));

        assertThat(client.next(Message.Welcome.class).details().string("authrole", ""))
                .isEqualTo("all");
    }

    @Test
    void rejectsInvalidSignature() {
        TestClient client = challenged();

        client.send(new Message.Authenticate("guess", Dict.EMPTY));

        assertAborted(client, WampError.AUTHENTICATION_FAILED);
    }

    @Test
    void abortsOnDuplicateAuthenticate() {
        kit.handshakeService()
                .add(
                        "ticket",
                        new ScriptedAuth(
                                () ->
                                        CompletableFuture.completedStage(
                                                new AuthOutcome.Challenge(Dict.EMPTY)),
                                signature -> new CompletableFuture<>()));
        TestClient client = kit.connect();
        hello(client, TestClient.ALL_ROLES.with("authmethods", List.of("ticket")));
        client.next(Message.Challenge.class);
        client.send(new Message.Authenticate("one", Dict.EMPTY));

        client.send(new Message.Authenticate("two", Dict.EMPTY));

        assertAborted(client, WampError.PROTOCOL_VIOLATION);
    }

    @Test
    void rejectsClientIfMethodStageFails() {
        kit.handshakeService()
                .add(
                        "broken",
                        new ScriptedAuth(
                                () ->
                                        CompletableFuture.failedStage(
                                                new IllegalStateException("out of order")),
                                signature -> new CompletableFuture<>()));
        TestClient client = kit.connect();

        hello(client, TestClient.ALL_ROLES.with("authmethods", List.of("broken")));

        assertAborted(client, WampError.AUTHENTICATION_FAILED);
    }

    @Test
    void rejectsClientIfMethodThrows() {
        kit.handshakeService()
                .add(
                        "broken",
                        new ScriptedAuth(
                                () -> {
                                    throw new IllegalStateException("out of order");
                                },
                                signature -> new CompletableFuture<>()));
        TestClient client = kit.connect();

        hello(client, TestClient.ALL_ROLES.with("authmethods", List.of("broken")));

        assertAborted(client, WampError.AUTHENTICATION_FAILED);
    }

    @Test
    void closesConnectionOnInternalError() {
        var broken = new RouterKit();
        broken.handshakeService().add("anonymous", ScriptedAuth.accepting(null));
        TestClient client = broken.connect();

        hello(client, TestClient.ALL_ROLES);

        assertThat(client.received()).isEmpty();
        assertThat(client.connection().closeReason()).isEqualTo(CloseReason.INTERNAL_ERROR);
        assertThat(broken.counters().internalErrors.sumThenReset()).isOne();
        assertThat(broken.loop(0).pendingTimers()).isZero();
        broken.close();
    }

    @Test
    void acceptsOutcomeFromAnotherThread() throws Exception {
        var decision = new CompletableFuture<AuthOutcome>();
        kit.handshakeService()
                .add("broken", new ScriptedAuth(() -> decision, signature -> decision));
        TestClient client = kit.connect();
        hello(client, TestClient.ALL_ROLES.with("authmethods", List.of("broken")));
        assertThat(client.received()).isEmpty();

        var thread = new Thread(() -> ScriptedAuth.accepted("all").thenAccept(decision::complete));
        thread.start();
        thread.join();

        client.next(Message.Welcome.class);
    }

    @Test
    void ignoresOutcomeAfterDisconnect() {
        var decision = new CompletableFuture<AuthOutcome>();
        kit.handshakeService()
                .add("broken", new ScriptedAuth(() -> decision, signature -> decision));
        TestClient client = kit.connect();
        hello(client, TestClient.ALL_ROLES.with("authmethods", List.of("broken")));
        client.disconnect();

        ScriptedAuth.accepted("all").thenAccept(decision::complete);
        kit.settle();

        assertThat(kit.realm().sessionCount()).isZero();
        assertThat(client.received()).isEmpty();
    }

    private TestClient challenged() {
        kit.handshakeService().add("ticket", ScriptedAuth.challenging("all"));
        TestClient client = kit.connect();
        hello(client, TestClient.ALL_ROLES.with("authmethods", List.of("ticket")));
        Message.Challenge challenge = client.next(Message.Challenge.class);
        assertThat(challenge.method()).isEqualTo("ticket");
        assertThat(challenge.extra().asMap()).containsEntry("hint", "secret");
        return client;
    }

    private static void hello(TestClient client, Dict details) {
        client.send(new Message.Hello(Uri.of(RouterKit.REALM), details));
    }

    private static void onLoop(TestClient client, Runnable task) {
        client.connection().loop().execute(task);
        client.connection().loop().runUntilIdle();
    }

    private static void assertAborted(TestClient client, Uri reason) {
        Message.Abort abort = client.next(Message.Abort.class);
        assertThat(abort.reason()).isEqualTo(reason);
        assertThat(abort.payload()).isEqualTo(Payload.EMPTY);
        assertThat(client.connection().isClosed()).isTrue();
    }
}
