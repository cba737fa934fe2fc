package io.patchbay.core.connection;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.auth.anonymous.AnonymousAuth;
import io.patchbay.auth.cryptosign.CryptosignAuth;
import io.patchbay.auth.password.PasswordAuth;
import io.patchbay.auth.scram.ScramAuth;
import io.patchbay.auth.ticket.TicketAuth;
import io.patchbay.auth.tls.TlsAuth;
import io.patchbay.auth.trust.TrustAuth;
import io.patchbay.auth.wampcra.CraAuth;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tests the defenses against password guessing and user enumeration with the real methods. */
@Tag("slow")
class LoginAttackTest {
    private static final List<String> METHODS =
            List.of("password", "wampcra", "wamp-scram", "ticket", "cryptosign", "trust", "tls");
    private static final String KEY = "ab".repeat(32);
    private static final String OTHER_KEY = "cd".repeat(32);
    private static final String REALMS =
            """
            [{"uri": "realm1", "security_enabled": false,
              "shared_authenticators": {"com.example.authenticate": ["dynamic"]},
              "sources": [{"usernames": "anonymous", "authmethod": "anonymous", "cidr": "127.0.0.0/8"}]},
             {"uri": "dynamic", "authmethods": ["password", "wampcra"],
              "dynamic_authenticators":
                {"password": {"procedure": "com.example.authenticate", "realm": "realm1"},
                 "wampcra": {"procedure": "com.example.authenticate", "realm": "realm1"}},
              "sources": [{"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "wampcra", "cidr": "127.0.0.0/8"}]},
             {"uri": "shop", "static_tickets": true,
              "authmethods": ["password", "wampcra", "wamp-scram", "ticket", "cryptosign", "trust",
                "tls", "plugin"],
              "password_opts": {"params": {"iterations": 1, "memory": 8}},
              "users": [
                {"username": "joe", "password": "secret", "aliases": ["josef"]},
                {"username": "ann", "password": "secret"},
                {"username": "kim", "authorized_keys": ["%s"]},
                {"username": "tom", "password": "secret", "enabled": false},
                {"username": "none"},
                {"username": "other"}],
              "sources": [%s]}]
            """;

    private final RouterKit kit = new RouterKit();
    private int address = 1;

    LoginAttackTest() {
        kit.addAuthMethod("anonymous", new AnonymousAuth());
        kit.addAuthMethod("password", new PasswordAuth());
        kit.addAuthMethod("wampcra", new CraAuth());
        kit.addAuthMethod("wamp-scram", new ScramAuth());
        kit.addAuthMethod("cryptosign", new CryptosignAuth());
        kit.addAuthMethod("trust", new TrustAuth());
        kit.addAuthMethod("tls", new TlsAuth());
        kit.addAuthMethod("plugin", ScriptedAuth.challenging("staff"));
        kit.addAuthMethod("ticket", new TicketAuth());
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    /** Loads the realms with sources of the form {@code method:username}. */
    private void load(List<String> sources) {
        String source =
                "{\"authmethod\": \"%s\", \"usernames\": \"%s\", \"cidr\": \"127.0.0.0/8\"}";
        kit.realms(
                REALMS.formatted(
                        KEY,
                        sources.stream()
                                .map(text -> source.formatted((Object[]) text.split(":")))
                                .collect(Collectors.joining(","))));
    }

    private TestClient hello(String realm, String authid, List<String> methods, Dict details) {
        InetAddress from;
        try {
            from =
                    InetAddress.getByAddress(
                            new byte[] {127, 0, (byte) (address >> 8), (byte) address});
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
        TestClient client = kit.connect(0, RouterKit.MSGPACK, 1 << 20, TestClient.from(from));
        client.send(
                new Message.Hello(
                        Uri.of(realm),
                        details.with("authid", authid).with("authmethods", methods)));
        return client;
    }

    private static Dict offering(String key) {
        return TestClient.ALL_ROLES.with("authextra", Map.of("nonce", "bm9uY2U=", "pubkey", key));
    }

    private TestClient challenged(String realm, String authid, String method) {
        TestClient client = hello(realm, authid, List.of(method), offering(KEY));
        assertThat(next(client)).isInstanceOf(Message.Challenge.class);
        return client;
    }

    private static void answer(TestClient client, String secret) {
        client.send(new Message.Authenticate(secret, Dict.EMPTY));
    }

    private static Message next(TestClient client) {
        var messages = new ArrayList<Message>();
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> messages.addAll(client.received()));
        return messages.getFirst();
    }

    private static void assertAborted(TestClient client, JoinDecision.Rejected expected) {
        assertThat(((Message.Abort) next(client)).details().string("message"))
                .isEqualTo(expected.message());
    }

    @ParameterizedTest
    @CsvSource({
        "shop, password",
        "shop, ticket",
        "shop, wampcra",
        "shop, wamp-scram",
        "shop, plugin",
        "dynamic, password"
    })
    void countsParallelGuessesOfClientsThatHangUp(String realm, String method) {
        load(List.of(method + ":all"));
        TestClient backend = kit.join();
        backend.register("com.example.authenticate");
        List<TestClient> guessers =
                IntStream.range(0, 5).mapToObj(i -> challenged(realm, "joe", method)).toList();
        TestClient lucky = challenged(realm, "joe", method);

        for (TestClient guesser : guessers) {
            answer(guesser, "guess");
            guesser.disconnect();
            kit.untrack(guesser);
        }
        answer(lucky, "secret");
        backend.received(Message.Invocation.class)
                .forEach(call -> backend.fail(call.request(), "com.example.wrong"));

        assertAborted(lucky, JoinDecision.THROTTLED);
        challenged(realm, "ann", method);
        address++;
        challenged(realm, "joe", method);
    }

    @Test
    void successfulLoginsDoNotResetFailuresOfAddress() {
        load(List.of("password:all"));
        for (int i = 0; i < 20; i++) {
            TestClient own = challenged("shop", "ann", "password");
            answer(own, "secret");
            assertThat(next(own)).isInstanceOf(Message.Welcome.class);
            TestClient guesser = challenged("shop", "user" + i, "password");
            answer(guesser, "guess");
            assertAborted(guesser, JoinDecision.AUTHENTICATION_FAILED);
        }

        assertAborted(
                hello("shop", "joe", List.of("password"), offering(KEY)), JoinDecision.THROTTLED);
    }

    @ParameterizedTest
    @CsvSource({"1, 5", "100, 20"})
    void admitsBurstFromOneAddressInTurns(int users, int concurrency) {
        load(List.of());
        TestClient backend = kit.join();
        backend.register("com.example.authenticate");
        List<TestClient> clients =
                IntStream.range(0, 100)
                        .mapToObj(i -> challenged("dynamic", "user" + i % users, "password"))
                        .toList();

        clients.forEach(client -> answer(client, "secret"));

        List<Message.Invocation> calls = backend.received(Message.Invocation.class);
        assertThat(calls).hasSize(concurrency);
        while (!calls.isEmpty()) {
            calls.forEach(call -> backend.yield(call.request(), "staff"));
            calls = backend.received(Message.Invocation.class);
        }
        clients.forEach(client -> client.next(Message.Welcome.class));
    }

    @Test
    void continuesLoginsThatHaveBegunAndThenTheNewest() {
        load(List.of());
        TestClient backend = kit.join();
        backend.register("com.example.authenticate");
        List<TestClient> clients =
                IntStream.range(0, 100)
                        .mapToObj(
                                i ->
                                        hello(
                                                "dynamic",
                                                "user" + i,
                                                List.of("wampcra"),
                                                offering(KEY)))
                        .toList();
        clients.getLast().disconnect();
        kit.untrack(clients.getLast());

        var secret = Map.of("role", "staff", "secret", "secret");
        backend.received(Message.Invocation.class)
                .forEach(call -> backend.yield(call.request(), secret));

        clients.getFirst().next(Message.Challenge.class);
        List<Message.Invocation> calls = backend.received(Message.Invocation.class);
        assertThat(calls.getFirst().payload().args().get(1)).isEqualTo("user98");
        while (!calls.isEmpty()) {
            calls.forEach(call -> backend.yield(call.request(), secret));
            calls = backend.received(Message.Invocation.class);
        }
    }

    @Test
    void letsClientRetryIfRouterUsedMostOfHandshakeTimeout() {
        load(List.of());
        TestClient backend = kit.join();
        backend.register("com.example.authenticate");
        TestClient client =
                kit.connect(
                        0,
                        RouterKit.MSGPACK,
                        1 << 20,
                        TestClient.from(InetAddress.getLoopbackAddress()));
        kit.advance(Duration.ofSeconds(6));
        client.send(
                new Message.Hello(
                        Uri.of("dynamic"),
                        offering(KEY)
                                .with("authid", "joe")
                                .with("authmethods", List.of("wampcra"))));
        kit.advance(Duration.ofSeconds(3));
        backend.yield(
                backend.next(Message.Invocation.class).request(),
                Map.of("role", "staff", "secret", "secret"));
        client.next(Message.Challenge.class);

        kit.advance(Duration.ofSeconds(1));

        client.expectDisconnect(CloseReason.TRY_AGAIN_LATER);
    }

    /** Returns all that a client without credentials observes, apart from random values. */
    private List<String> probe(String authid, List<String> methods, String key) {
        address++;
        TestClient client =
                hello("shop", authid, methods, offering(key).with("authrole", "nonexistent"));
        var seen = new ArrayList<String>();
        Message message = next(client);
        if (message instanceof Message.Challenge challenge) {
            Dict extra = challenge.extra();
            seen.add(
                    challenge.method()
                            + new TreeSet<>(extra.asMap().keySet())
                            + extra.get("iterations"));
            answer(client, "guess");
            message = next(client);
        }
        Message.Abort abort = (Message.Abort) message;
        seen.add(abort.reason() + " " + abort.details().string("message"));
        kit.untrack(client);
        return seen;
    }

    @ParameterizedTest
    @ValueSource(strings = {"all", "joe", "kim", "other"})
    void negotiatesAlikeForAllUsers(String allowed) {
        for (String restricted : METHODS) {
            // A source for trust would admit the client.
            load(
                    METHODS.stream()
                            .map(
                                    method ->
                                            method
                                                    + ":"
                                                    + (method.equals("trust")
                                                            ? "other"
                                                            : method.equals(restricted)
                                                                    ? "ann"
                                                                    : allowed))
                            .toList());
            for (String second : METHODS) {
                for (List<String> methods :
                        List.of(List.of(restricted, second), List.of(second, restricted))) {
                    String key = address % 2 == 0 ? KEY : OTHER_KEY;
                    List<String> unknown = probe("nobody", methods, key);
                    for (String user : List.of("joe", "josef", "ann", "kim", "tom", "none")) {
                        assertThat(probe(user, methods, key))
                                .as("%s offers %s", user, methods)
                                .isEqualTo(unknown);
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "cryptosign:all password:all, cryptosign password, false, password",
        "cryptosign:all password:all, cryptosign password, true, cryptosign",
        "cryptosign:all password:all, password cryptosign, true, cryptosign",
        "cryptosign:kim password:all, cryptosign password, true, cryptosign",
        "cryptosign:ann password:all, cryptosign password, true, password",
        "wampcra:ann password:all, wampcra password, false, password",
        "wampcra:all password:all, wampcra password, false, wampcra",
        "wampcra:ann plugin:all, wampcra plugin, false, wampcra",
        "trust:ann wampcra:all, trust wampcra, false, wampcra"
    })
    void selectsMethodThatIsMostLikelyToSucceed(
            String sources, String offered, boolean isKeyStored, String expected) {
        load(List.of(sources.split(" ")));

        TestClient client =
                hello(
                        "shop",
                        "joe",
                        List.of(offered.split(" ")),
                        offering(isKeyStored ? KEY : OTHER_KEY));

        assertThat(((Message.Challenge) next(client)).method()).isEqualTo(expected);
    }

    @Test
    void rejectsCorrectPasswordWithoutSourceForMethod() {
        load(List.of("password:ann", "wampcra:all"));
        TestClient client = challenged("shop", "joe", "password");

        answer(client, "secret");

        assertAborted(client, JoinDecision.AUTHENTICATION_FAILED);
    }
}
