package io.patchbay.core.connection;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.internal.MasterRealm;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.core.connection.HandshakeService.NamedMethod;
import io.patchbay.core.quota.QuotaExceededException;
import io.patchbay.core.quota.SessionQuota;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmSession;
import io.patchbay.core.runtime.ErrorTextLimit;
import io.patchbay.core.session.ClientFeatures;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.JoinDecision.Rejected;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.realm.LoginRejectedException;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.support.log.ClientFailure;
import io.patchbay.support.metrics.LatencyHistogramFamily;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Hello;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.ProtocolViolationException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The opening handshake of one client, from HELLO to WELCOME or ABORT. Confined to the client's
 * event loop.
 */
public final class Handshake {
    private static final Logger LOG = LoggerFactory.getLogger(Handshake.class);

    private final HandshakeService service;
    private final HandshakeClient client;
    private final Hello hello;
    private final Uri requestedRealm;
    private final long id = Ids.random();
    private final long startNanos;
    private final CompletableFuture<Boolean> canceled = new CompletableFuture<>();
    private @Nullable Realm realm;
    private @Nullable RealmSecurity security;
    private @Nullable LoginAttempt login;
    private @Nullable AuthExchange exchange;
    private String method = "";

    /** The client's name for the method, which differs from {@link #method} for a dialect. */
    private String offeredName = "";

    private List<String> offeredMethods = List.of();
    private ClientFeatures features = ClientFeatures.NONE;
    private boolean challenged;
    private long challengeNanos;
    private @Nullable Runnable realmsLoadedCallback;

    Handshake(HandshakeService service, HandshakeClient client, Hello hello, Uri requestedRealm) {
        this.service = service;
        this.client = client;
        this.hello = hello;
        this.requestedRealm = Uri.of(MasterRealm.resolveAlias(requestedRealm.toString()));
        this.startNanos = client.loop().nanoTime();
    }

    /**
     * Starts the handshake.
     *
     * @throws ProtocolViolationException if HELLO is malformed
     */
    public void start() {
        Dict roles;
        try {
            roles = hello.details().dict("roles");
            features = ClientFeatures.of(roles);
            offeredMethods = parseOfferedMethods();
        } catch (InvalidOptionException e) {
            throw new ProtocolViolationException("HELLO: " + e.getMessage());
        }
        if (Stream.of(ClientRole.values()).noneMatch(role -> roles.has(role.wireName()))) {
            throw new ProtocolViolationException("HELLO announces none of the client roles");
        }
        if (requestedRealm.toString().isEmpty()) {
            abort(WampError.INVALID_URI, "HELLO names no realm, and default.realm is not set");
            return;
        }
        if (!requestedRealm.isValid(UriRule.LOOSE)) {
            abort(WampError.INVALID_URI, "'" + requestedRealm + "' is not a valid realm");
            return;
        }
        findRealm();
    }

    /**
     * Looks up the realm. Waits for the realms to load during startup and while the security bundle
     * is replaced.
     */
    private void findRealm() {
        realmsLoadedCallback = null;
        boolean loaded = service.realms.areLoaded();
        if (loaded && !passGate()) {
            return;
        }
        Optional<Realm> found = service.realms.find(requestedRealm);
        if (loaded && found.isPresent()) {
            join(found.get());
        } else if (loaded) {
            runAsyncStep(
                    () -> service.autoCreateRealm(requestedRealm, client.info()),
                    exists -> joinAutoCreatedRealm());
        } else {
            realmsLoadedCallback = () -> client.loop().execute(() -> runIfActive(this::findRealm));
            service.realms.whenLoaded(realmsLoadedCallback);
        }
    }

    /**
     * Returns whether this node serves clients, and otherwise waits for it to catch up or aborts.
     * Precedes the lookup, because a node that is behind may lack the realm.
     */
    private boolean passGate() {
        CompletableFuture<Boolean> decision =
                service.gate().pendingDecision(requestedRealm).orElse(null);
        if (decision == null) {
            return !abortUnlessServing();
        }
        runAsyncStep(() -> CompletableFuture.anyOf(decision, canceled), done -> findRealm());
        return false;
    }

    private void joinAutoCreatedRealm() {
        String text = "there is no realm '" + requestedRealm + "'";
        service.realms
                .find(requestedRealm)
                .ifPresentOrElse(this::join, () -> abort(WampError.NO_SUCH_REALM, text));
    }

    /**
     * Returns whether the handshake is waiting for the realms to load rather than for the client.
     */
    boolean waitsForRealms() {
        return realmsLoadedCallback != null;
    }

    /** Returns whether a CHALLENGE has been outstanding for most of the handshake. */
    boolean isClientLate() {
        return challenged
                && client.loop().nanoTime() - challengeNanos >= challengeNanos - startNanos;
    }

    /** Stops waiting for the realms, an authorizer or login throttling. */
    public void cancel() {
        canceled.complete(true);
        if (login != null) {
            login.cancel();
        }
        if (realmsLoadedCallback != null) {
            service.realms.removeLoadCallback(realmsLoadedCallback);
        }
    }

    private List<String> parseOfferedMethods() {
        hello.details().string("authid");
        hello.details().string("authrole");
        hello.details().strings("x_authroles");
        hello.details().string("agent");
        List<String> methods = hello.details().strings("authmethods");
        return methods.isEmpty() ? List.of("anonymous") : methods;
    }

    private void join(Realm found) {
        // Clients subscribe and register only once after joining, so that must not be refused.
        CompletableFuture<Boolean> plugins = service.pluginsDeployed();
        if (!plugins.isDone() && !found.uri().equals(RealmDirectory.MASTER)) {
            runAsyncStep(() -> CompletableFuture.anyOf(plugins, canceled), done -> findRealm());
            return;
        }
        RealmSecurity current = found.security();
        if (found.isSuspended() || found.security() != current) {
            findRealm();
            return;
        }
        security = current;
        Dict details = hello.details();
        LoginAttempt attempt = current.login(details.string("authid"), client.info());
        realm = found;
        login = attempt;
        List<NamedMethod> allowed = allowedMethods(attempt);
        // A missing method must neither end the client's retries nor make it use a weaker one.
        if (methodsAwaitingDeployment().stream()
                .anyMatch(name -> allowed.isEmpty() || attempt.allowsMethod(name))) {
            abort(WampError.UNAVAILABLE, "an offered authentication method is not deployed yet");
            return;
        }
        if (allowed.isEmpty()) {
            abort(
                    WampError.NO_MATCHING_AUTH_METHOD,
                    "realm '%s' allows none of the offered authentication methods for this connection"
                            .formatted(found.uri()));
            return;
        }
        List<String> usable =
                allowed.stream()
                        .filter(named -> details.has("authid") || !needsAuthid(named, attempt))
                        .map(NamedMethod::canonicalName)
                        .toList();
        if (usable.isEmpty()) {
            handleFailure(new InvalidOptionException("authid", null, "a username"));
            return;
        }
        runAsyncStep(
                () -> attempt.selectMethod(usable, details),
                selected -> startAuthentication(firstNamed(allowed, selected), attempt));
    }

    /** Returns the offered methods that are missing while bundles are being deployed. */
    private List<String> methodsAwaitingDeployment() {
        return service.deployments().isEmpty()
                ? List.of()
                : offeredMethods.stream()
                        .distinct()
                        .filter(name -> service.method(name).isEmpty())
                        .toList();
    }

    private List<NamedMethod> allowedMethods(LoginAttempt attempt) {
        return offeredMethods.stream()
                .distinct()
                .map(service::method)
                .flatMap(Optional::stream)
                .filter(candidate -> attempt.allowsMethod(candidate.canonicalName()))
                .filter(candidate -> candidate.method().supports(requestedRealm, client.info()))
                .toList();
    }

    private static boolean needsAuthid(NamedMethod named, LoginAttempt attempt) {
        return !named.method().requiredCredentials().isEmpty()
                && !attempt.resolvesAuthid(named.canonicalName());
    }

    private static NamedMethod firstNamed(List<NamedMethod> methods, String canonicalName) {
        return methods.stream()
                .filter(named -> named.canonicalName().equals(canonicalName))
                .findFirst()
                .orElseThrow();
    }

    private void startAuthentication(NamedMethod chosen, LoginAttempt attempt) {
        method = chosen.canonicalName();
        offeredName = chosen.name();
        runThrottledStep(
                () -> attempt.principal(method, id, hello.details(), hello.hasRealm()),
                principal -> startAuthentication(chosen, principal));
    }

    private void startAuthentication(NamedMethod chosen, Principal principal) {
        if (principal.isDynamic()
                && !client.reserveMemory(principal.identity(method).authextra())) {
            return;
        }
        var request =
                new AuthRequest(requestedRealm, id, hello.details(), client.info(), principal);
        runThrottledStep(
                () -> {
                    AuthExchange started = chosen.method().begin(request);
                    exchange = started;
                    return started.start();
                },
                this::handleOutcome);
    }

    /**
     * Handles AUTHENTICATE.
     *
     * @throws ProtocolViolationException if no CHALLENGE is outstanding
     */
    public void authenticate(Message.Authenticate message) {
        AuthExchange current = exchange;
        if (current == null || !challenged) {
            throw new ProtocolViolationException("received AUTHENTICATE without a CHALLENGE");
        }
        challenged = false;
        runThrottledStep(
                () -> current.authenticate(message.signature(), message.extra()),
                this::handleOutcome);
    }

    /**
     * Runs a step that may check a secret, unless the client leaves while it waits for its turn.
     */
    private <T> void runThrottledStep(Supplier<CompletionStage<T>> step, Consumer<T> onSuccess) {
        LoginAttempt attempt = Objects.requireNonNull(login);
        Supplier<CompletionStage<T>> stepIfActive =
                () ->
                        client.isEstablishing(this)
                                ? step.get()
                                : CompletableFuture.failedStage(new CancellationException());
        runAsyncStep(() -> attempt.throttle(method, client.loop(), stepIfActive), onSuccess);
    }

    /**
     * Runs an asynchronous step and continues on the event loop. A thrown exception is treated as a
     * failed stage.
     */
    private <T> void runAsyncStep(Supplier<CompletionStage<T>> step, Consumer<T> onSuccess) {
        CompletionStage<T> stage;
        try {
            stage = step.get();
        } catch (RuntimeException e) {
            stage = CompletableFuture.failedStage(e);
        }
        Runnable releaseMemory = client.retainMemory();
        stage.whenComplete(
                (result, failure) -> {
                    releaseMemory.run();
                    Runnable next =
                            result == null
                                    ? () -> handleFailure(failure)
                                    : () -> onSuccess.accept(result);
                    if (client.loop().inLoop()) {
                        runIfActive(next);
                    } else {
                        client.loop().execute(() -> runIfActive(next));
                    }
                });
    }

    /** Returns the client-supplied session attributes. */
    private Dict attributes() {
        String agent = hello.details().string("agent");
        return agent == null ? Dict.EMPTY : Dict.of("agent", ErrorTextLimit.truncate(agent));
    }

    /** Runs a step unless the handshake has ended in the meantime. */
    private void runIfActive(Runnable step) {
        if (!client.isEstablishing(this)) {
            return;
        }
        try {
            step.run();
        } catch (RuntimeException e) {
            client.onInternalError(e); // a completion stage would swallow the exception
        }
    }

    private void handleOutcome(AuthOutcome outcome) {
        switch (outcome) {
            case AuthOutcome.Accepted accepted -> join(accepted.identity());
            case AuthOutcome.Challenge challenge -> {
                challenged = true;
                challengeNanos = client.loop().nanoTime();
                client.challenge(new Message.Challenge(offeredName, challenge.extra()));
            }
            case AuthOutcome.Rejected rejected when !rejected.reason().isEmpty() -> {
                reportFailure(rejected.reason());
                client.abort(
                        WampError.AUTHENTICATION_FAILED,
                        JoinDecision.AUTHENTICATION_FAILED.message());
            }
            case AuthOutcome.Rejected rejected -> reject(JoinDecision.AUTHENTICATION_FAILED);
        }
    }

    private void join(Identity authenticated) {

        switch (Objects.requireNonNull(login).authorizeJoin(authenticated, hello.details())) {
            case JoinDecision.Admitted admitted when client.needsSession() ->
                    admit(admitted.identity());
            case JoinDecision.Admitted admitted -> completeWithoutSession(admitted.identity());
            case JoinDecision.Redirected redirected -> redirect(redirected, authenticated);
            case Rejected rejection -> reject(rejection);
        }
    }

    /**
     * Continues in another realm. An in-process client, such as a gateway, is bound to its realm.
     */
    private void redirect(JoinDecision.Redirected target, Identity authenticated) {
        Optional<Realm> found = service.realms.find(target.realm().uri());
        if (found.isEmpty() || client.isInProcess()) {
            reject(JoinDecision.AUTHENTICATION_FAILED);
            return;
        }
        realm = found.get();
        security = target.realm();
        login = target.login();
        join(authenticated);
    }

    /** Returns the client's name for the authentication method, if it used a dialect. */
    Optional<String> dialect() {
        return offeredName.equals(method) ? Optional.empty() : Optional.of(offeredName);
    }

    /** Lets the admitted session renew its credential, if that expires. */
    void enableRenewal(RealmSession member) {
        Authentication verified = member.session().identity().authentication();
        if (verified != null && verified.expiresAt() < Authentication.NO_EXPIRY) {
            member.setRenewal(
                    new SessionRenewal(service, member, offeredName, hello.details())::handle);
        }
    }

    private void completeWithoutSession(Identity identity) {
        if (!abortUnlessServing()) {
            recordDuration("success");
            client.authenticated(identity);
        }
    }

    private void admit(Identity identity) {
        Realm joinedRealm = Objects.requireNonNull(realm);
        if (!SessionMemory.admitsSession(
                joinedRealm.policy().memory(), id, client.info().secure())) {
            abort(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
            return;
        }
        if (!admitOrAbort(joinedRealm, identity)) {
            return;
        }
        if (!Objects.requireNonNull(login).confirmJoin(identity)) {
            abort(
                    WampError.AUTHENTICATION_FAILED,
                    "the user account changed during authentication");
        } else if (joinedRealm.security() != security) {
            abort(WampError.UNAVAILABLE, "the security bundle was replaced during authentication");
        } else if (!abortUnlessServing()) {
            recordDuration("success");
            client.welcome();
        }
    }

    /** Returns whether the handshake was aborted. */
    private boolean abortUnlessServing() {
        Optional<String> refusal = service.gate().refusal(requestedRealm);
        refusal.ifPresent(message -> abort(WampError.UNAVAILABLE, message));
        return refusal.isPresent();
    }

    /** Creates the session unless a quota refuses it. */
    private boolean admitOrAbort(Realm joinedRealm, Identity identity) {
        boolean isPooled =
                client.isInProcess() && !hello.details().bool(LocalSessions.DEDICATED, false);
        boolean countsForUser = !isPooled && !method.equals("anonymous");
        SessionQuota quota;
        try {
            quota = joinedRealm.quotas().admit(id, identity, countsForUser, client.loop());
        } catch (QuotaExceededException e) {
            abort(WampException.QUOTA_EXCEEDED, String.valueOf(e.getMessage()));
            return false;
        }
        try {
            var info = new ClientInfo(id, identity, client.info(), features, attributes());
            client.admit(joinedRealm, info, quota);
        } catch (RuntimeException | Error e) {
            quota.close();
            throw e;
        }
        return true;
    }

    private void abort(Uri reason, String text) {
        reportFailure(text);
        client.abort(reason, text);
    }

    private void reportFailure(String reason) {
        recordDuration("failure");
        service.securityLog.loginFailed(
                existingRealm(), claimedAuthid(), triedMethods(), client.info(), reason);
    }

    /** Tells operators that the connection has ended before the login was decided. */
    void reportUnfinished(String reason) {
        ClientFailure.ofLogin(
                        existingRealm(), claimedAuthid(), triedMethods(), client.info(), reason)
                .report();
    }

    private @Nullable Uri existingRealm() {
        return realm == null
                ? service.realms.find(requestedRealm).map(Realm::uri).orElse(null)
                : realm.uri();
    }

    boolean asksForRelayOptions() {
        return Boolean.TRUE.equals(hello.details().get(RelayOptions.REQUEST));
    }

    private @Nullable String claimedAuthid() {
        return hello.details().get("authid") instanceof String authid ? authid : null;
    }

    private String triedMethods() {
        return method.isEmpty() ? String.join(",", offeredMethods) : method;
    }

    /** Uses only existing realms and installed methods as labels, which a client cannot extend. */
    private void recordDuration(String outcome) {
        String realmLabel = realm == null ? LatencyHistogramFamily.OTHER : realm.uri().toString();
        List<String> labels = List.of(realmLabel, method.isEmpty() ? "none" : method, outcome);
        service.loginDurations().record(labels, client.loop().nanoTime() - startNanos);
    }

    private void reject(Rejected rejection) {
        if (rejection.equals(JoinDecision.THROTTLED)) {
            recordDuration("failure");
            service.securityLog.loginThrottled(
                    existingRealm(),
                    claimedAuthid(),
                    triedMethods(),
                    client.info(),
                    rejection.message());
        } else if (login != null && rejection.equals(JoinDecision.AUTHENTICATION_FAILED)) {
            reportFailure(login.failureReason(method));
        } else {
            reportFailure(rejection.message());
        }
        client.abort(rejection.reason(), rejection.message());
    }

    private void handleFailure(@Nullable Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (cause instanceof WampException wampException) {
            abort(wampException.error(), "authentication is temporarily unavailable");
        } else if (cause instanceof LoginRejectedException rejected
                && rejected.rejection().equals(JoinDecision.THROTTLED)) {
            reject(JoinDecision.THROTTLED);
        } else if (cause instanceof LoginRejectedException rejected) {
            reportFailure(
                    "rejected by the dynamic authenticator: " + rejected.rejection().reason());
            client.abortWithApplicationError(
                    rejected.rejection().reason(), rejected.rejection().message());
        } else if (cause instanceof InvalidOptionException invalid) {
            abort(WampError.INVALID_ARGUMENT, String.valueOf(invalid.getMessage()));
        } else {
            PluginGuard.logFailure(
                    LOG,
                    "Authentication method "
                            + method
                            + " failed unexpectedly; rejecting the client",
                    service.method(offeredName)
                            .map(HandshakeService.NamedMethod::method)
                            .orElse(null),
                    cause);
            reportFailure("internal error in the authentication method");
            client.abort(
                    WampError.AUTHENTICATION_FAILED, JoinDecision.AUTHENTICATION_FAILED.message());
        }
    }
}
