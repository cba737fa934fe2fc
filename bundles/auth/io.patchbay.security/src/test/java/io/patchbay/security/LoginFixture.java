package io.patchbay.security;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.session.WampException;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.authentication.TokenResolver;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthenticator;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.password.DummyPasswordRecords;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.realm.LoginRejectedException;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** A test fixture that provides a login service with a manually advanced clock. */
public final class LoginFixture {
    private final AtomicLong nanoTime = new AtomicLong();
    private final PasswordHashExecutor hashExecutor =
            new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 64));
    private final AuthProcedureClient procedureClient =
            new AuthProcedureClient(AuthProcedureClient.Limits.DEFAULT);
    private final LoginService loginService;

    public LoginFixture(LoginService.ThrottleSettings settings) {
        this(settings, (realm, kind, token) -> CompletableFuture.completedStage(Optional.empty()));
    }

    public LoginFixture(LoginService.ThrottleSettings settings, TokenResolver tokens) {
        this.loginService =
                new LoginService(
                        hashExecutor,
                        new DynamicAuthenticator(procedureClient),
                        tokens,
                        new DummyPasswordRecords(new byte[] {1, 2}),
                        (realm, credentialOwner, password) -> {},
                        (realm, username) -> {},
                        settings,
                        nanoTime::get);
    }

    public LoginService loginService() {
        return loginService;
    }

    public AuthProcedureClient procedureClient() {
        return procedureClient;
    }

    public DynamicAuthorizer authorizer() {
        return new DynamicAuthorizer(
                procedureClient, DynamicAuthorizer.CacheSettings.DEFAULT, nanoTime::get);
    }

    public PasswordHashExecutor hashExecutor() {
        return hashExecutor;
    }

    public void advance(Duration time) {
        nanoTime.addAndGet(time.toNanos());
    }

    /** Makes a wrong guess, which is not counted if the client is throttled. */
    public static void fail(LoginAttempt attempt, String method) {
        attempt.throttle(
                method,
                Runnable::run,
                () -> CompletableFuture.completedStage(new AuthOutcome.Rejected()));
    }

    /** Returns why the client is throttled, if it is. */
    public static Optional<JoinDecision.Rejected> rejection(LoginAttempt attempt, String method) {
        return attempt.throttle(method, Runnable::run, () -> CompletableFuture.completedStage(true))
                .handle(
                        (done, failure) ->
                                Optional.ofNullable(WampException.unwrap(failure))
                                        .map(cause -> ((LoginRejectedException) cause).rejection()))
                .toCompletableFuture()
                .join();
    }
}
