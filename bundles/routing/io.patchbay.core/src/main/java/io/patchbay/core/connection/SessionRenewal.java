package io.patchbay.core.connection;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.connection.HandshakeService.NamedMethod;
import io.patchbay.core.realm.RealmSession;
import io.patchbay.core.session.Passthru;
import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.realm.LoginRejectedException;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.support.memory.SizeEstimator;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Implements {@code wamp.session.renew} for one session. The method of the login verifies the new
 * credential, one at a time, while the session's other messages continue. Confined to the session's
 * event loop.
 */
final class SessionRenewal {
    /** Sufficient for the largest JWT. */
    private static final int MAX_ARGUMENT_BYTES = 65 << 10;

    private static final int INSTANCE_BYTES = 64;

    private final HandshakeService service;
    private final RealmSession member;
    private final RouterSession session;
    private final String methodName;
    private final Dict details;
    private @Nullable Attempt pending;

    SessionRenewal(
            HandshakeService service, RealmSession member, String methodName, Dict helloDetails) {
        this.service = service;
        this.member = member;
        this.session = member.session();
        this.methodName = methodName;
        var claimed = new HashMap<>(helloDetails.asMap());
        claimed.keySet().retainAll(List.of("authid", "authextra"));
        this.details = Dict.copyOf(claimed);
        session.memory().account().reserve(INSTANCE_BYTES + details.heapSize());
    }

    void handle(Message.Call call) {
        var request = RequestValidator.of(session, call);
        if (pending != null) {
            request.reject(WampError.UNAVAILABLE, "another renewal is in progress");
            return;
        }
        String credential = readOrReject(call, request);
        if (credential == null) {
            return;
        }
        NamedMethod method = service.method(methodName).orElse(null);
        RealmSecurity security = session.policy().security();
        if (method == null || !isServing(security)) {
            request.reject(WampError.UNAVAILABLE, "authentication is temporarily unavailable");
            return;
        }
        pending = new Attempt(request, method, security, credential);
        pending.start();
    }

    private @Nullable String readOrReject(Message.Call call, RequestValidator request) {
        if (call.options().bool("progress", false) || Passthru.isUsed(call.options())) {
            request.reject(
                    WampError.FEATURE_NOT_SUPPORTED,
                    "a renewal supports neither progressive calls nor payload passthru mode");
            return null;
        }
        if (SizeEstimator.encodedSize(call.payload()) > MAX_ARGUMENT_BYTES) {
            request.reject(WampError.AUTHENTICATION_FAILED, "the credential is too long");
            return null;
        }
        try (DecodeBudget budget = session.openDecodeBudget(4L * MAX_ARGUMENT_BYTES)) {
            List<Object> args = call.payload().decode(budget).args();
            if (args.size() == 1 && args.getFirst() instanceof String credential) {
                return credential;
            }
            request.reject(
                    WampError.INVALID_ARGUMENT,
                    "expected one argument, the credential as a string");
        } catch (DecodeLimitException e) {
            request.reject(WampException.of(e).error(), String.valueOf(e.getMessage()));
        }
        return null;
    }

    /** A node that is behind, or a replaced security bundle, may have missed a revocation. */
    private boolean isServing(RealmSecurity security) {
        return service.gate().refusal(session.realm()).isEmpty()
                && service.realms
                        .find(session.realm())
                        .filter(realm -> !realm.isSuspended() && realm.security() == security)
                        .isPresent();
    }

    /** One call, from the verification of its credential to the response. */
    private final class Attempt {
        private final RequestValidator request;
        private final NamedMethod method;
        private final String name;
        private final RealmSecurity security;
        private final String credential;
        private final LoginAttempt login;
        private final EventLoopExecutor.Timer deadline;
        private final Runnable onClose = this::end;

        Attempt(
                RequestValidator request,
                NamedMethod method,
                RealmSecurity security,
                String credential) {
            this.request = request;
            this.method = method;
            this.name = method.canonicalName();
            this.security = security;
            this.credential = credential;
            this.login = security.login(details.string("authid"), session.connection());
            this.deadline =
                    session.loop()
                            .schedule(
                                    () ->
                                            reject(
                                                    WampError.UNAVAILABLE,
                                                    "the verification timed out"),
                                    session.limits().helloTimeout());
        }

        void start() {
            session.memory().account().adjust(DecodeBudget.sizeOf(credential));
            session.addCloseListener(onClose);
            if (login.allowsMethod(name)) {
                run(() -> login.renewalPrincipal(name, session.id(), details), this::begin);
            } else {
                reject(WampError.AUTHENTICATION_FAILED, "the realm no longer allows the method");
            }
        }

        private void begin(Principal principal) {
            AuthExchange exchange =
                    method.method()
                            .beginRenewal(
                                    new AuthRequest(
                                            session.realm(),
                                            session.id(),
                                            details,
                                            session.connection(),
                                            principal));
            run(
                    exchange::start,
                    outcome -> {
                        if (outcome instanceof AuthOutcome.Challenge) {
                            run(() -> exchange.authenticate(credential, Dict.EMPTY), this::decide);
                        } else {
                            reject(
                                    WampError.AUTHENTICATION_FAILED,
                                    "the method did not ask for a credential");
                        }
                    });
        }

        /** Runs a step under login throttling, and continues on the event loop. */
        private <T> void run(Supplier<CompletionStage<T>> step, Consumer<T> next) {
            CompletionStage<T> stage =
                    login.throttle(
                            name,
                            session.loop(),
                            () ->
                                    pending == this
                                            ? step.get()
                                            : CompletableFuture.failedStage(
                                                    new CancellationException()));
            // The credential stays reachable even if the session ends.
            Runnable release = session.memory().account().retain();
            stage.whenComplete(
                    (result, failure) ->
                            session.loop()
                                    .execute(
                                            () -> {
                                                release.run();
                                                proceed(result, failure, next);
                                            }));
        }

        private <T> void proceed(
                @Nullable T result, @Nullable Throwable failure, Consumer<T> next) {
            if (pending != this) {
                return;
            }
            if (result == null) {
                fail(failure);
                return;
            }
            try {
                next.accept(result);
            } catch (RuntimeException e) {
                fail(e);
            }
        }

        private void decide(AuthOutcome outcome) {
            if (!isServing(security)) {
                reject(WampError.UNAVAILABLE, "this node has stopped serving logins");
                return;
            }
            if (outcome instanceof AuthOutcome.Rejected rejected && !rejected.reason().isEmpty()) {
                reject(WampError.AUTHENTICATION_FAILED, rejected.reason());
                return;
            }
            JoinDecision decision =
                    outcome instanceof AuthOutcome.Accepted accepted
                            ? login.authorizeRenewal(
                                    session, accepted.identity(), Instant.now().getEpochSecond())
                            : JoinDecision.AUTHENTICATION_FAILED;
            switch (decision) {
                case JoinDecision.Admitted admitted -> apply(admitted.identity());
                case JoinDecision.Rejected rejected
                        when !rejected.equals(JoinDecision.AUTHENTICATION_FAILED) ->
                        reject(rejected.reason(), rejected.message());
                default -> reject(WampError.AUTHENTICATION_FAILED, login.failureReason(name));
            }
        }

        private void apply(Identity renewed) {
            Authentication previous = Objects.requireNonNull(session.identity().authentication());
            Authentication next = Objects.requireNonNull(renewed.authentication());
            end();
            session.renew(renewed);
            // A concurrent revocation either finds the new identity or is found here.
            if (!login.confirmJoin(renewed)) {
                session.shutDownOnLoop(
                        WampError.KILLED, Dict.of("message", "the ticket or token was revoked"));
                return;
            }
            if (!Objects.equals(previous.roleLimit(), next.roleLimit())) {
                member.reauthorize();
            }
            // Rounded down, so that a client never expects more time than it has.
            long expiresIn = Math.max(0, next.expiresAt() - Instant.now().getEpochSecond() - 1);
            request.trace().step(TraceStep.Kind.ANSWERED, "the session was renewed");
            session.send(
                    new Message.Result(
                            request.id(), Dict.EMPTY, Payload.of(Map.of("expires_in", expiresIn))));
        }

        private void fail(@Nullable Throwable failure) {
            Throwable cause = WampException.unwrap(failure);
            if (cause instanceof LoginRejectedException rejected) {
                boolean isThrottled = rejected.rejection().equals(JoinDecision.THROTTLED);
                reject(
                        isThrottled ? WampError.UNAVAILABLE : WampError.AUTHENTICATION_FAILED,
                        isThrottled ? JoinDecision.THROTTLED.message() : login.failureReason(name));
            } else if (cause instanceof WampException) {
                reject(WampError.UNAVAILABLE, "authentication is temporarily unavailable");
            } else {
                // The message of a parser's exception may quote the credential.
                reject(
                        WampError.AUTHENTICATION_FAILED,
                        "the authentication method failed with "
                                + (cause == null ? "no result" : cause.getClass().getName()));
            }
        }

        private void reject(Uri error, String reason) {
            end();
            service.securityLog.loginFailed(
                    session.realm(),
                    session.identity().authid(),
                    name,
                    session.connection(),
                    "renewal refused: " + reason);
            request.reject(
                    error,
                    error.equals(WampError.AUTHENTICATION_FAILED)
                            ? JoinDecision.AUTHENTICATION_FAILED.message()
                            : reason);
        }

        private void end() {
            if (pending != this) {
                return;
            }
            pending = null;
            deadline.cancel();
            login.cancel();
            if (session.isOpen()) {
                session.removeCloseListener(onClose);
                session.memory().account().adjust(-DecodeBudget.sizeOf(credential));
            }
        }
    }
}
