package io.patchbay.core.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.auth.anonymous.AnonymousAuth;
import io.patchbay.auth.scram.AutobahnScramAuth;
import io.patchbay.auth.scram.ScramAuth;
import io.patchbay.auth.tls.TlsAuth;
import io.patchbay.core.RouterKit;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.TestCertificate;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Tests dynamic authenticators with the {@code anonymous}, {@code tls} and SCRAM methods. */
class DynamicAuthMethodsTest {
    private static final String REALMS =
            """
            [{"uri": "realm1", "security_enabled": false,
              "shared_authenticators": {"com.example.authenticate": ["shop"]},
              "sources": [{"usernames": "anonymous", "authmethod": "anonymous", "cidr": "127.0.0.0/8"}]},
             {"uri": "shop", "authmethods": ["anonymous", "tls", "wamp-scram"],
              "dynamic_authenticators": {"anonymous": %1$s, "tls": %1$s, "wamp-scram": %1$s},
              "users": [{"username": "device"}, {"username": "tom", "enabled": false}],
              "groups": [{"name": "staff"}],
              "sources": [
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "tls", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "wamp-scram", "cidr": "127.0.0.0/8"}],
              "grants": [{"roles": "staff", "uri": "com.news", "permissions": ["wamp.subscribe"]}]}]
            """
                    .formatted(
                            "{\"procedure\": \"com.example.authenticate\", \"realm\": \"realm1\"}");
    private static final String CLIENT_NONCE = "bm9uY2U=";
    private static final byte[] SALT = {1, 2, 3, 4, 5, 6, 7, 8};
    private static final byte[] CLIENT_KEY = Hashes.hmacSha256(SALT, "Client Key");
    private static final byte[] SERVER_KEY = Hashes.hmacSha256(SALT, "Server Key");

    private static X509Certificate certificate;

    private final RouterKit kit = new RouterKit();
    private final TestClient backend;

    DynamicAuthMethodsTest() {
        kit.realms(REALMS);
        kit.addAuthMethod("anonymous", new AnonymousAuth());
        kit.addAuthMethod("tls", new TlsAuth());
        kit.addAuthMethod("wamp-scram", new ScramAuth());
        kit.addAuthMethod("scram", new AutobahnScramAuth());
        backend = kit.join();
        backend.register("com.example.authenticate");
    }

    @BeforeAll
    static void createCertificate(@TempDir Path folder) throws Exception {
        certificate =
                (X509Certificate)
                        TestCertificate.create(folder, "device").store().getCertificate("device");
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private TestClient hello(String method, String authid, X509Certificate... chain) {
        var connection =
                new ConnectionInfo(
                        "memory", "test", TestClient.local().remote(), true, List.of(chain));
        TestClient client = kit.connect(0, RouterKit.MSGPACK, 1 << 20, connection);
        Dict details =
                TestClient.ALL_ROLES
                        .with("authmethods", List.of(method))
                        .with("authextra", Map.of("nonce", CLIENT_NONCE));
        client.send(
                new Message.Hello(
                        Uri.of("shop"),
                        authid.isEmpty() ? details : details.with("authid", authid)));
        return client;
    }

    private Message.Invocation nextCall() {
        return backend.next(Message.Invocation.class);
    }

    private static Dict assertJoinsAsStaff(TestClient client, String method) {
        Dict details = client.next(Message.Welcome.class).details();
        assertThat(details.asMap())
                .containsEntry("authrole", "staff")
                .containsEntry("authmethod", method)
                .containsEntry("authprovider", "dynamic");
        client.subscribe("com.news");
        return details;
    }

    private static void assertRejected(TestClient client) {
        assertThat(client.next(Message.Abort.class).reason())
                .isEqualTo(WampError.AUTHENTICATION_FAILED);
    }

    @Test
    void anonymousClientGetsReturnedRoleButNotTheClaimedAuthid() {
        TestClient client = hello("anonymous", "device");
        Message.Invocation call = nextCall();
        backend.yield(call.request(), "staff");

        assertThat(assertJoinsAsStaff(client, "anonymous").string("authid"))
                .isEqualTo(call.payload().args().get(1))
                .isNotEqualTo("device");
    }

    @ParameterizedTest
    @ValueSource(strings = {"anonymous", "tls"})
    void rejectsClientUnlessAuthenticatorAcceptsIt(String method) {
        TestClient refused = hello(method, "joe", certificate);
        backend.fail(nextCall().request(), "wamp.error.authentication_failed");
        assertRejected(refused);

        TestClient disabled = hello(method, "", certificate);
        backend.yield(nextCall().request(), Map.of("authid", "tom", "role", "staff"));
        assertRejected(disabled);

        backend.disconnect();
        kit.untrack(backend);
        hello(method, "joe", certificate).expectDisconnect(CloseReason.TRY_AGAIN_LATER);
    }

    @Test
    void tlsAuthenticatorIdentifiesClientByCertificate() throws Exception {
        TestClient client = hello("tls", "", certificate);
        Message.Invocation call = nextCall();
        backend.yield(call.request(), Map.of("authid", "sensor", "role", "staff"));

        Dict details = Dict.copyOf((Map<?, ?>) call.payload().args().get(2));
        Dict presented = details.dict("transport").dict("peer_cert");
        assertThat(presented.dict("subject").string("cn")).isEqualTo("device");
        assertThat(HexFormat.ofDelimiter(":").parseHex(presented.string("sha256", "")))
                .isEqualTo(Hashes.sha256(certificate.getEncoded()));
        assertThat(assertJoinsAsStaff(client, "tls").string("authid")).isEqualTo("sensor");
    }

    @Test
    void tlsAuthenticatorIsNotCalledWithoutCertificateOrForStoredUser() {
        assertRejected(hello("tls", "joe"));
        Message.Welcome welcome = hello("tls", "device", certificate).next(Message.Welcome.class);

        assertThat(welcome.details().string("authprovider")).isNotEqualTo("dynamic");
        assertThat(backend.received()).isEmpty();
    }

    private static Map<String, Object> scramResult() {
        HexFormat hex = HexFormat.of();
        return Map.of(
                "role",
                "staff",
                "kdf",
                "argon2id-13",
                "iterations",
                3L,
                "memory",
                512L,
                "salt",
                hex.formatHex(SALT),
                "stored-key",
                hex.formatHex(Hashes.sha256(CLIENT_KEY)),
                "server-key",
                hex.formatHex(SERVER_KEY));
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Answers a challenge with the proof for a client key, and returns the AuthMessage. */
    private static String prove(TestClient client, String method, Dict challenge, byte[] key) {
        String nonce = challenge.string("nonce", "");
        String authMessage =
                "n=joe,r=%s,r=%s,s=%s,i=%s,c=%s,r=%2$s"
                        .formatted(
                                CLIENT_NONCE,
                                nonce,
                                challenge.get("salt"),
                                challenge.get("iterations"),
                                method.equals("scram") ? "" : "biws");
        byte[] proof = Hashes.hmacSha256(Hashes.sha256(key), authMessage);
        for (int i = 0; i < proof.length; i++) {
            proof[i] ^= key[i];
        }
        client.send(new Message.Authenticate(base64(proof), Dict.of("nonce", nonce)));
        return authMessage;
    }

    @ParameterizedTest
    @ValueSource(strings = {"wamp-scram", "scram"})
    void scramUsesReturnedKeysInBothDirections(String method) {
        TestClient client = hello(method, "joe");
        backend.yield(nextCall().request(), scramResult());
        Dict challenge = client.next(Message.Challenge.class).extra();
        String authMessage = prove(client, method, challenge, CLIENT_KEY);

        assertThat(challenge.asMap())
                .containsEntry("salt", base64(SALT))
                .containsEntry("iterations", 3L)
                .containsEntry("memory", 512L);
        assertThat(assertJoinsAsStaff(client, method).dict("authextra").asMap().toString())
                .contains(base64(Hashes.hmacSha256(SERVER_KEY, authMessage)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"wamp-scram", "scram"})
    void scramRejectsWrongKeyAndChallengesUnknownUser(String method) {
        TestClient wrong = hello(method, "joe");
        backend.yield(nextCall().request(), scramResult());
        prove(wrong, method, wrong.next(Message.Challenge.class).extra(), SERVER_KEY);
        assertRejected(wrong);

        TestClient unknown = hello(method, "joe");
        backend.fail(nextCall().request(), "wamp.error.authentication_failed");
        prove(unknown, method, unknown.next(Message.Challenge.class).extra(), CLIENT_KEY);
        assertRejected(unknown);

        TestClient withoutKeys = hello(method, "joe");
        backend.yield(nextCall().request(), "staff");
        prove(withoutKeys, method, withoutKeys.next(Message.Challenge.class).extra(), CLIENT_KEY);
        assertRejected(withoutKeys);
    }
}
