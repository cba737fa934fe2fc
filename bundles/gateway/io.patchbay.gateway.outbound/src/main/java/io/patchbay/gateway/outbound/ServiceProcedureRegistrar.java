package io.patchbay.gateway.outbound;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.gateway.outbound.ServiceSpec.Procedure;
import io.patchbay.support.concurrent.InFlightCounter;
import io.patchbay.support.health.Cause;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Registers the procedures of one service in their realms whenever those realms exist, and retries
 * those that are refused. Thread-safe.
 */
final class ServiceProcedureRegistrar implements LocalSessions.RealmListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceProcedureRegistrar.class);
    private static final Identity GATEWAY_IDENTITY =
            new Identity("rpc-gateway", Identity.TRUSTED, "local", "patchbay", Dict.EMPTY);

    private final LocalSessions sessions;
    private final String name;
    private final ServiceSpec service;
    private final HttpServiceInvoker invoker;
    private final Map<Uri, LocalSession> sessionsByRealm = new HashMap<>();
    private final ListenerRegistration realmRegistration;
    private final Map<Procedure, CompletableFuture<LocalSession.Handle>> handles = new HashMap<>();
    private final Map<Procedure, String> refusals = new ConcurrentHashMap<>();
    private final ProblemReporter problems = new ProblemReporter();
    private final InFlightCounter inFlight;
    private boolean isClosed;

    @SuppressWarnings("this-escape") // the listener is called immediately for existing realms
    ServiceProcedureRegistrar(
            LocalSessions sessions,
            String name,
            ServiceSpec service,
            HttpServiceInvoker invoker,
            InFlightCounter inFlight) {
        this.inFlight = inFlight;
        this.sessions = sessions;
        this.name = name;
        this.service = service;
        this.invoker = invoker;
        this.realmRegistration = sessions.watch(this);
    }

    @Override
    public synchronized void opened(Uri realm) {
        service.procedures().values().stream()
                .filter(procedure -> procedure.realm().equals(realm))
                .forEach(this::registerIfAbsent);
    }

    /** Registers what is missing, and updates the problem. Must be called periodically. */
    synchronized void retry() {
        service.procedures().values().forEach(this::registerIfAbsent);
        Optional<String> error = registrationError();
        if (error.isEmpty()) {
            problems.clear(ProblemKind.HTTP_SERVICE_FAILING, name);
        } else if (problems.reportFailure(ProblemKind.HTTP_SERVICE_FAILING, name, error.get())) {
            LOG.warn("HTTP service {} is not running: {}; retrying", name, error.get());
        }
    }

    private void registerIfAbsent(Procedure procedure) {
        Uri realm = procedure.realm();
        if (sessionsByRealm.containsKey(realm) && !hasSession(realm)) {
            closed(realm);
        }
        CompletableFuture<LocalSession.Handle> previous = handles.get(procedure);
        if (isClosed || (previous != null && !previous.isCompletedExceptionally())) {
            return;
        }
        LocalSession session =
                sessionsByRealm.computeIfAbsent(
                        realm, it -> sessions.open(it, GATEWAY_IDENTITY).orElse(null));
        if (session != null) {
            handles.put(procedure, register(session, procedure).toCompletableFuture());
        }
    }

    private boolean hasSession(Uri realm) {
        LocalSession session = sessionsByRealm.get(realm);
        return session != null && session.isOpen();
    }

    private CompletionStage<LocalSession.Handle> register(
            LocalSession session, Procedure procedure) {
        LocalSession.CallHandler handler = invoker.handler(procedure);
        return session.register(
                        procedure.uri(),
                        HttpServiceInvoker.REGISTER_OPTIONS,
                        (details, payload) -> inFlight.track(handler.onCall(details, payload)))
                .whenComplete(
                        (handle, failure) ->
                                refusals.compute(
                                        procedure,
                                        (key, old) -> failure == null ? null : describe(failure)));
    }

    private static String describe(Throwable failure) {
        return WampException.unwrap(failure) instanceof WampException refusal
                ? refusal.error().toString()
                : failure.toString();
    }

    private synchronized Optional<String> registrationError() {
        for (Procedure procedure : service.procedures().values()) {
            if (!hasSession(procedure.realm())) {
                return Optional.of(Cause.missingRealm(procedure.realm()));
            }
            String refusal = refusals.get(procedure);
            if (refusal != null) {
                return Optional.of(
                        "cannot register %s in realm %s: %s"
                                .formatted(procedure.uri(), procedure.realm(), refusal));
            }
        }
        return Optional.empty();
    }

    /** Returns the status for the management API. */
    Map<String, Object> status() {
        Optional<String> error = registrationError();
        var status = new LinkedHashMap<String, Object>();
        status.put("name", name);
        status.put("running", error.isEmpty());
        error.or(invoker::error).ifPresent(it -> status.put("error", it));
        return status;
    }

    @Override
    public synchronized void closed(Uri realm) {
        handles.keySet().removeIf(procedure -> procedure.realm().equals(realm));
        LocalSession session = sessionsByRealm.remove(realm);
        if (session != null) {
            session.close();
        }
    }

    /** Unregisters the procedures but lets their calls complete. */
    synchronized void unregister() {
        isClosed = true;
        handles.values()
                .forEach(
                        handle -> inFlight.track(handle.thenCompose(LocalSession.Handle::release)));
    }

    @Override
    public void close() {
        realmRegistration.close();
        synchronized (this) {
            isClosed = true;
            sessionsByRealm.values().forEach(LocalSession::close);
            sessionsByRealm.clear();
        }
        problems.close();
        invoker.close();
    }
}
