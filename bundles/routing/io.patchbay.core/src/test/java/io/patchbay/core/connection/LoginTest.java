package io.patchbay.core.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.core.ScriptedRealmSecurity;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.testkit.TestClient;
import io.patchbay.testkit.TestPrincipal;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

class LoginTest {
    private final RouterKit kit = new RouterKit();

    @BeforeEach
    void registerMethods() {
        kit.handshakeService()
                .add(
                        "secret",
                        ScriptedAuth.challenging("by secret").requiring(CredentialType.PASSWORD));
        kit.handshakeService()
                .add("key", ScriptedAuth.accepting("by key", "user").requiring(CredentialType.KEY));
        kit.handshakeService().add("trust", ScriptedAuth.accepting("by trust", "user"));
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    @Test
    void selectsFirstInstalledMethod() {
        security(CredentialType.KEY);

        assertThat(welcomedAuthid("key", "trust")).isEqualTo("by key");
        assertThat(welcomedAuthid("trust", "key")).isEqualTo("by trust");
        assertThat(welcomedAuthid("unheard-of", "key", "key")).isEqualTo("by key");
    }

    @Test
    void ignoresCredentialsOfUserWhenSelectingMethod() {
        security(CredentialType.KEY);
        TestClient client = hello("secret", "key");

        assertThat(client.next(Message.Challenge.class).method()).isEqualTo("secret");
    }

    @Test
    void skipsMethodNotAllowedByRealm() {
        realm(
                new ScriptedRealmSecurity(
                        TestPrincipal.named("joe").withCredentials(CredentialType.KEY), "trust"));

        assertThat(welcomedAuthid("key", "trust")).isEqualTo("by trust");
    }

    @Test
    void countsFailureAndSendsGenericError() {
        ScriptedRealmSecurity security = security(CredentialType.PASSWORD);
        TestClient client = hello("secret");
        client.next(Message.Challenge.class);

        client.send(new Message.Authenticate("guess", Dict.EMPTY));

        assertRejected(client, WampError.AUTHENTICATION_FAILED, "authentication failed");
        assertThat(security.failures()).isOne();
        assertThat(security.authids()).containsExactly("joe");
    }

    /** Otherwise an attacker could bypass throttling by opening many connections in advance. */
    @Test
    void rejectsValidSignatureIfThrottledDuringHandshake() {
        ScriptedRealmSecurity security = security(CredentialType.PASSWORD);
        TestClient client = hello("secret");
        client.next(Message.Challenge.class);
        security.reject(JoinDecision.THROTTLED);

        client.send(new Message.Authenticate("secret", Dict.EMPTY));

        assertRejected(client, WampError.AUTHENTICATION_FAILED, JoinDecision.THROTTLED.message());
    }

    @Test
    void forwardsJoinRejectionReason() {
        ScriptedRealmSecurity security = security(CredentialType.KEY);
        security.rejectAfterAuthentication(
                new JoinDecision.Rejected(WampError.NO_SUCH_ROLE, "no role 'x'"));

        assertRejected(hello("key"), WampError.NO_SUCH_ROLE, "no role 'x'");
        assertThat(security.failures()).isZero();
    }

    @Test
    void skipsAuthenticationIfLoginIsRejectedUpFront() {
        ScriptedRealmSecurity security = security(CredentialType.KEY);
        security.reject(JoinDecision.AUTHENTICATION_FAILED);

        assertRejected(hello("key"), WampError.AUTHENTICATION_FAILED, "authentication failed");
        assertThat(security.failures()).isZero();
    }

    @Test
    void reportsTemporaryUnavailability() {
        ScriptedRealmSecurity security = security(CredentialType.PASSWORD);
        var busy = new WampException(WampError.UNAVAILABLE, Payload.EMPTY);
        for (Throwable failure : List.of(busy, new CompletionException(busy))) {
            CompletionStage<AuthOutcome> failed = CompletableFuture.failedStage(failure);
            kit.handshakeService()
                    .add("trust", new ScriptedAuth(() -> failed, signature -> failed));

            hello("trust").expectDisconnect(CloseReason.TRY_AGAIN_LATER);
        }
        assertThat(security.failures()).isZero();
    }

    @Test
    void reportsInvalidOptionWithoutCountingFailure() {
        ScriptedRealmSecurity security = security();
        kit.handshakeService()
                .add(
                        "trust",
                        request -> {
                            throw new InvalidOptionException("authextra.key", 7L, "a key");
                        });

        assertRejected(
                hello("trust"),
                WampError.INVALID_ARGUMENT,
                "option 'authextra.key' is 7, expected a key");
        assertThat(security.failures()).isZero();
    }

    @Test
    void requiresAuthidIfMethodNeedsCredentials() {
        security();
        Dict withoutAuthid = TestClient.ALL_ROLES.with("authmethods", List.of("secret"));
        TestClient client = kit.connect();

        client.send(new Message.Hello(Uri.of(RouterKit.REALM), withoutAuthid));

        assertRejected(
                client,
                WampError.INVALID_ARGUMENT,
                "option 'authid' is missing, expected a username");
    }

    private ScriptedRealmSecurity security(CredentialType... credentials) {
        return realm(
                new ScriptedRealmSecurity(
                        TestPrincipal.named("joe").withCredentials(credentials),
                        "secret",
                        "key",
                        "trust"));
    }

    private ScriptedRealmSecurity realm(ScriptedRealmSecurity security) {
        kit.realms().changed(security);
        return security;
    }

    private String welcomedAuthid(String... methods) {
        return hello(methods).next(Message.Welcome.class).details().string("authid", "");
    }

    private TestClient hello(String... methods) {
        TestClient client = kit.connect();
        client.send(
                new Message.Hello(
                        Uri.of(RouterKit.REALM),
                        TestClient.ALL_ROLES
                                .with("authid", "joe")
                                .with("authmethods", List.of(methods))));
        return client;
    }

    private static void assertRejected(TestClient client, Uri reason, String message) {
        Message.Abort abort = client.next(Message.Abort.class);
        assertThat(abort.reason()).isEqualTo(reason);
        assertThat(abort.details().string("message", "")).isEqualTo(message);
        assertThat(client.connection().isClosed()).isTrue();
    }
}
