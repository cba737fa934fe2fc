package io.patchbay.core;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Dict;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** An authentication method whose outcomes the test supplies. */
public record ScriptedAuth(
        Supplier<CompletionStage<AuthOutcome>> start,
        Function<String, CompletionStage<AuthOutcome>> verifier,
        Set<CredentialType> requiredCredentials)
        implements AuthMethod {

    public ScriptedAuth(
            Supplier<CompletionStage<AuthOutcome>> start,
            Function<String, CompletionStage<AuthOutcome>> verifier) {
        this(start, verifier, Set.of());
    }

    /** Returns a method that accepts every client. */
    public static ScriptedAuth accepting(String role) {
        return new ScriptedAuth(() -> accepted(role), signature -> accepted(role));
    }

    /** Returns a method that accepts every client as the given user. */
    public static ScriptedAuth accepting(String authid, String role) {
        return acceptingAs(new Identity(authid, role, "test", "test", Dict.EMPTY));
    }

    /** Returns a method that accepts every client with the given identity. */
    public static ScriptedAuth acceptingAs(Identity identity) {
        CompletionStage<AuthOutcome> accepted =
                CompletableFuture.completedStage(new AuthOutcome.Accepted(identity));
        return new ScriptedAuth(() -> accepted, signature -> accepted);
    }

    /** Returns a method that sends a challenge and accepts the response {@code secret}. */
    public static ScriptedAuth challenging(String role) {
        return new ScriptedAuth(
                () ->
                        CompletableFuture.completedStage(
                                new AuthOutcome.Challenge(Dict.of("hint", "secret"))),
                signature ->
                        signature.equals("secret")
                                ? accepted(role)
                                : CompletableFuture.completedStage(new AuthOutcome.Rejected()));
    }

    /** Returns a copy that requires the given credential types. */
    public ScriptedAuth requiring(CredentialType... credentials) {
        return new ScriptedAuth(start, verifier, Set.of(credentials));
    }

    public static ScriptedAuth neverCompleting() {
        return new ScriptedAuth(CompletableFuture::new, signature -> new CompletableFuture<>());
    }

    public static CompletionStage<AuthOutcome> accepted(String role) {
        return CompletableFuture.completedStage(
                new AuthOutcome.Accepted(new Identity("joe", role, "test", "test", Dict.EMPTY)));
    }

    @Override
    public AuthExchange begin(AuthRequest request) {
        return new AuthExchange() {
            @Override
            public CompletionStage<AuthOutcome> start() {
                return start.get();
            }

            @Override
            public CompletionStage<AuthOutcome> authenticate(String signature, Dict extra) {
                return verifier.apply(signature);
            }
        };
    }
}
