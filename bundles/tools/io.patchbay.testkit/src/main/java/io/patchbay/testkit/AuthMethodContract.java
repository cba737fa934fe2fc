package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

/**
 * Contract tests for authentication methods that send one challenge and accept users of the realm.
 * The method's test class extends this class and plays the client in {@link #respond}.
 */
public abstract class AuthMethodContract {
    /** The session ID in all authentication requests. */
    protected static final long SESSION = 4711;

    /** Returns the method under test, configured as in production. */
    protected abstract AuthMethod method();

    /** Returns the expected {@code authmethod} name. */
    protected abstract String name();

    /** Returns a user named {@code joe} with all credentials that the method requires. */
    protected abstract TestPrincipal user();

    /** Returns the same user without those credentials. */
    protected TestPrincipal userWithoutCredentials() {
        return user().withCredentials(List.of());
    }

    /** Returns a user that has credentials, but not those that {@link #respond} proves. */
    protected TestPrincipal userWithOtherCredentials() {
        return TestPrincipal.named("joe").withCredentials(method().requiredCredentials());
    }

    /** Returns the {@code HELLO.Details} of a client that claims to be that user. */
    protected Dict hello() {
        return Dict.of("authid", "joe");
    }

    /** Computes that user's correct response to a challenge. */
    protected abstract AuthResponse respond(Dict challenge);

    /** The contents of an AUTHENTICATE message. */
    public record AuthResponse(String signature, Dict extra) {}

    /** Begins an exchange on a loopback connection with the details of {@link #hello}. */
    protected final AuthExchange begin(Principal principal) {
        return begin(principal, hello());
    }

    /** Begins an exchange on a loopback connection with the given HELLO details. */
    protected final AuthExchange begin(Principal principal, Dict details) {
        return method().begin(
                        new AuthRequest(
                                Uri.of("realm1"), SESSION, details, TestClient.local(), principal));
    }

    /** Begins an exchange on a TLS connection with the given channel binding. */
    protected final AuthExchange beginOverTls(Dict details, String binding, byte[] bindingData) {
        ConnectionInfo local = TestClient.local();
        var connection =
                new ConnectionInfo(
                        local.transport(),
                        local.listener(),
                        local.remote(),
                        true,
                        List.of(),
                        Map.of(binding, bindingData));
        return method().begin(
                        new AuthRequest(Uri.of("realm1"), SESSION, details, connection, user()));
    }

    /**
     * Asserts that the HELLO details are rejected before any challenge, with a message that
     * contains all fragments.
     */
    protected final void assertInvalid(Dict details, String... expectedFragments) {
        assertThatThrownBy(() -> begin(user(), details))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessageContainingAll(expectedFragments);
    }

    /**
     * Starts the exchange, asserts that it sends a challenge and returns {@code CHALLENGE.Extra}.
     */
    protected static Dict challenge(AuthExchange exchange) {
        AuthOutcome outcome = exchange.start().toCompletableFuture().join();
        assertThat(outcome).isInstanceOf(AuthOutcome.Challenge.class);
        return ((AuthOutcome.Challenge) outcome).extra();
    }

    /** Responds to the challenge and waits for the outcome. */
    protected static AuthOutcome outcome(AuthExchange exchange, AuthResponse response) {
        return exchange.authenticate(response.signature(), response.extra())
                .toCompletableFuture()
                .join();
    }

    @Test
    void acceptsCorrectResponse() {
        AuthExchange exchange = begin(user());

        AuthOutcome outcome = outcome(exchange, respond(challenge(exchange)));

        assertThat(outcome).isInstanceOf(AuthOutcome.Accepted.class);
        Identity identity = ((AuthOutcome.Accepted) outcome).identity();
        assertThat(identity.authid()).isEqualTo("joe");
        assertThat(identity.authmethod()).isEqualTo(name());
        assertThat(identity.authprovider()).isEqualTo(Identity.REALM_USER);
        assertThat(identity.roles()).isEmpty();
    }

    @Test
    void rejectsResponseForOtherCredentials() {
        AuthExchange exchange = begin(userWithOtherCredentials());

        AuthOutcome outcome = outcome(exchange, respond(challenge(exchange)));

        assertThat(outcome).isInstanceOf(AuthOutcome.Rejected.class);
    }

    @Test
    void rejectsUserWithoutCredentials() {
        AuthExchange exchange = begin(userWithoutCredentials());

        AuthOutcome outcome = outcome(exchange, respond(challenge(exchange)));

        assertThat(outcome).isInstanceOf(AuthOutcome.Rejected.class);
    }

    @Test
    void challengesUnknownUserLikeRealUser() {
        Dict real = challenge(begin(user()));
        Dict dummy = challenge(begin(TestPrincipal.named("nobody")));

        assertThat(dummy.asMap()).containsOnlyKeys(real.asMap().keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "=", "AAAA", "00", "not/base64!", "ÿ", "🔑"})
    void rejectsMalformedResponse(String signature) {
        for (Dict extra :
                List.of(
                        Dict.EMPTY,
                        Dict.of("nonce", 1L),
                        Dict.of("nonce", Map.of()),
                        Dict.of("cbind_data", "!"),
                        Dict.of("channel_binding", true))) {
            AuthExchange exchange = begin(user());
            challenge(exchange);

            assertThat(outcome(exchange, new AuthResponse(signature, extra)))
                    .isInstanceOf(AuthOutcome.Rejected.class);
        }
    }
}
