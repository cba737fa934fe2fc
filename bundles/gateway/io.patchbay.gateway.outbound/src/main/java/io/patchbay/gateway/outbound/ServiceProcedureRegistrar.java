package io.patchbay.gateway.outbound;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.gateway.outbound.ServiceSpec.Procedure;
import io.patchbay.support.concurrent.InFlightCounter;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Registers the procedures of one service in their realms whenever those realms exist. Thread-safe.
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
    private final Map<Uri, List<CompletionStage<LocalSession.Handle>>> handlesByRealm =
            new HashMap<>();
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
        boolean hasProcedures =
                service.procedures().values().stream()
                        .anyMatch(procedure -> procedure.realm().equals(realm));
        if (hasProcedures && !isClosed && !sessionsByRealm.containsKey(realm)) {
            sessions.open(realm, GATEWAY_IDENTITY)
                    .ifPresent(
                            session -> {
                                sessionsByRealm.put(realm, session);
                                service.procedures().values().stream()
                                        .filter(procedure -> procedure.realm().equals(realm))
                                        .forEach(procedure -> register(session, procedure));
                            });
        }
    }

    private void register(LocalSession session, Procedure procedure) {
        LocalSession.CallHandler handler = invoker.handler(procedure);
        CompletionStage<LocalSession.Handle> registered =
                session.register(
                        procedure.uri(),
                        HttpServiceInvoker.REGISTER_OPTIONS,
                        (details, payload) -> inFlight.track(handler.onCall(details, payload)));
        handlesByRealm
                .computeIfAbsent(procedure.realm(), realm -> new ArrayList<>())
                .add(registered);
        registered.whenComplete(
                (handle, failure) -> {
                    if (failure != null) {
                        LOG.error(
                                "Failed to register procedure {} of service {}"
                                        + " in realm {}: {}",
                                procedure.uri(),
                                name,
                                procedure.realm(),
                                failure.toString());
                    }
                });
    }

    @Override
    public synchronized void closed(Uri realm) {
        handlesByRealm.remove(realm);
        LocalSession session = sessionsByRealm.remove(realm);
        if (session != null) {
            session.close();
        }
    }

    /** Unregisters the procedures but lets their calls complete. */
    synchronized void unregister() {
        isClosed = true;
        handlesByRealm.values().stream()
                .flatMap(List::stream)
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
        invoker.close();
    }
}
