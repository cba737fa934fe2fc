package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests that third-party clients can authenticate as the users of a Bondy realm file. */
@ExtendWith(InteropFixture.Extension.class)
class AuthenticationIT {
    private static final String REALM = "com.acme";

    /** A private key: the bytes from 0 to 31. */
    private static final String KEY =
            "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";

    private static final ClientVariant PYTHON =
            new ClientVariant(Library.AUTOBAHN_PYTHON, Transport.WEBSOCKET, "json");

    private final InteropFixture fixture;

    AuthenticationIT(InteropFixture fixture) {
        this.fixture = fixture;
    }

    static Stream<ClientVariant> variants() {
        return Stream.of(
                new ClientVariant(Library.AUTOBAHN_JS, Transport.WEBSOCKET, "json"),
                new ClientVariant(Library.WAMPY, Transport.WEBSOCKET, "msgpack"),
                new ClientVariant(Library.AUTOBAHN_PYTHON, Transport.RAW_SOCKET, "cbor"),
                new ClientVariant(Library.AUTOBAHN_PYTHON, Transport.WEBSOCKET_TLS, "json"));
    }

    private Map<String, Object> authenticate(
            ClientVariant variant, String method, String authid, String secret) {
        try (Client client = fixture.join(variant, REALM, login(method, authid, secret))) {
            return client.welcome();
        }
    }

    private static Map<String, String> login(String method, String authid, String secret) {
        return Map.of("method", method, "authid", authid, "secret", secret);
    }

    @ParameterizedTest
    @MethodSource("variants")
    void authenticatesWithWampCra(ClientVariant variant) {
        assertThat(authenticate(variant, "wampcra", "alice", "correct horse"))
                .containsEntry("authid", "alice")
                .containsEntry("authrole", "ops")
                .containsEntry("authmethod", "wampcra");
    }

    @ParameterizedTest
    @MethodSource("variants")
    void authenticatesWithCryptosign(ClientVariant variant) {
        assertThat(authenticate(variant, "cryptosign", "dev1", KEY))
                .containsEntry("authid", "dev1")
                .containsEntry("authmethod", "cryptosign");
    }

    @ParameterizedTest
    @MethodSource("variants")
    void authenticatesWithPassword(ClientVariant variant) {
        assertThat(authenticate(variant, "password", "alice", "correct horse"))
                .containsEntry("authid", "alice")
                .containsEntry("authmethod", "password");
    }

    @ParameterizedTest
    @MethodSource("variants")
    void acceptsTicketUntilRevoked(ClientVariant variant) {
        String device = variant.library() + " " + variant.transport();
        try (Client alice =
                fixture.join(variant, REALM, login("password", "alice", "correct horse"))) {
            Map<?, ?> issued =
                    (Map<?, ?>)
                            alice.call(
                                            "bondy.ticket.issue",
                                            Payload.EMPTY.with("device_id", device))
                                    .args()
                                    .get(0);
            String ticket = (String) issued.get("ticket");

            assertThat(authenticate(variant, "ticket", "alice", ticket))
                    .containsEntry("authid", "alice")
                    .containsEntry("authrole", "ops")
                    .containsEntry("authmethod", "ticket");
            assertRejected(variant, login("ticket", "dev1", ticket));

            alice.call("bondy.ticket.revoke", Payload.of(ticket));
            assertRejected(variant, login("ticket", "alice", ticket));
        }
    }

    @ParameterizedTest
    @MethodSource("variants")
    void returnsSameErrorForWrongSecretAndUnknownUser(ClientVariant variant) {
        assertRejected(variant, login("wampcra", "alice", "incorrect"));
        assertRejected(variant, login("wampcra", variant.library() + "?", "correct horse"));
        assertRejected(variant, login("cryptosign", "dev1", KEY.replace('0', '1')));
        // Earlier failures must not delay a login with valid credentials.
        authenticate(variant, "wampcra", "alice", "correct horse");
        authenticate(variant, "cryptosign", "dev1", KEY);
    }

    @Test
    void authenticatesWithCryptosignWithoutAuthid() {
        assertThat(authenticate(PYTHON, "cryptosign", "", KEY)).containsEntry("authid", "dev1");
    }

    @Test
    void authenticatesWithAutobahnsScram() {
        assertThat(authenticate(PYTHON, "scram", "alice", "correct horse"))
                .containsEntry("authid", "alice")
                .containsEntry("authmethod", "scram");
        assertRejected(PYTHON, login("scram", "alice", "incorrect"));
    }

    @ParameterizedTest
    @MethodSource("variants")
    void authenticatesWithStaticTicketAndUnsaltedWampCra(ClientVariant variant) {
        for (String method : List.of("ticket", "wampcra")) {
            try (Client client =
                    fixture.join(variant, "com.acme.static", login(method, "joe", "secret2"))) {
                assertThat(client.welcome())
                        .containsEntry("authid", "joe")
                        .containsEntry("authmethod", method);
            }
        }
    }

    private void assertRejected(ClientVariant variant, Map<String, String> login) {
        assertThatThrownBy(() -> fixture.join(variant, REALM, login).close())
                .isInstanceOfSatisfying(
                        ClientException.class,
                        error ->
                                assertThat(error.uri())
                                        .isEqualTo("wamp.error.authentication_failed"));
    }
}
