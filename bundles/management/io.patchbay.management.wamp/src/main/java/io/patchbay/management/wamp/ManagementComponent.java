package io.patchbay.management.wamp;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementEvents;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.management.ManagementCatalog;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Maintains an internal session in every realm, which serves the management procedures and
 * publishes management events.
 */
@Component(
        name = "io.patchbay.management.wamp",
        immediate = true,
        service = {})
public final class ManagementComponent implements ManagementEvents {
    private static final Logger LOG = LoggerFactory.getLogger(ManagementComponent.class);
    private static final RateLimitedLog LIMITED_LOG = new RateLimitedLog(LOG, 3, 100);
    private static final Dict REGISTER_OPTIONS =
            Dict.of(Map.of("match", "prefix", "disclose_caller", true));
    private static final Identity IDENTITY =
            new Identity("management", Identity.TRUSTED, "local", "patchbay", Dict.EMPTY);

    private final LocalSessions sessions;
    private final ProcedureRegistry registry = new ProcedureRegistry();
    private final ManagementExecutor worker = new ManagementExecutor();

    private final ManagementDispatcher dispatcher;
    private final Map<Uri, LocalSession> realmSessions = new ConcurrentHashMap<>();
    private final ListenerRegistration registration;
    private List<ServiceRegistration<?>> services = List.of();

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Cluster cluster;

    @Activate
    public ManagementComponent(@Reference LocalSessions sessions) {
        this.sessions = sessions;
        this.dispatcher =
                new ManagementDispatcher(
                        sessions, registry, worker, () -> Optional.ofNullable(cluster));
        this.registration =
                sessions.watch(
                        new LocalSessions.RealmListener() {
                            @Override
                            public void opened(Uri realm) {
                                joinRealm(realm);
                            }

                            @Override
                            public void closed(Uri realm) {
                                leaveRealm(realm);
                            }
                        });
    }

    /**
     * Registers the services only after activation. Their users provide the procedures that this
     * component binds, so a declared service would let two activations wait for each other.
     */
    @Activate
    void start(BundleContext bundle) {
        services =
                List.of(
                        bundle.registerService(ManagementCatalog.class, registry, null),
                        bundle.registerService(ClusterProtocol.class, dispatcher.protocol(), null),
                        bundle.registerService(NodeCalls.class, dispatcher.protocol(), null),
                        bundle.registerService(ManagementEvents.class, this, null));
    }

    private void joinRealm(Uri realm) {
        Optional<LocalSession> opened = sessions.open(realm, IDENTITY);
        if (opened.isEmpty()) {
            return; // the realm was closed; a notification follows
        }
        LocalSession session = opened.get();
        realmSessions.put(realm, session);
        for (String prefix : ProcedureNameResolver.REGISTERED_PREFIXES) {
            session.register(
                            Uri.of(prefix),
                            REGISTER_OPTIONS,
                            (details, payload) -> dispatcher.dispatch(realm, details, payload))
                    .whenComplete((handle, failure) -> logRegistrationFailure(realm, failure));
        }
    }

    private static void logRegistrationFailure(Uri realm, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.error("Failed to register the management procedures in realm {}", realm, failure);
        }
    }

    private void leaveRealm(Uri realm) {
        LocalSession session = realmSessions.remove(realm);
        if (session != null) {
            session.close();
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addProcedures(ManagementProcedures procedures, Map<String, Object> properties) {
        registry.add(procedures, properties);
    }

    void removeProcedures(ManagementProcedures procedures) {
        registry.remove(procedures);
    }

    @Override
    public void publish(Uri realm, Uri topic, Payload payload) {
        LocalSession session = realmSessions.get(realm);
        if (session != null) {
            session.publish(topic, Dict.EMPTY, payload)
                    .exceptionally(
                            failure -> {
                                LIMITED_LOG
                                        .atWarn(realm)
                                        .log(
                                                "Failed to publish management event {} in realm {}",
                                                topic,
                                                realm,
                                                failure);
                                return null;
                            });
        }
    }

    @Deactivate
    void deactivate() {
        services.forEach(ServiceRegistration::unregister);
        registration.close();
        List.copyOf(realmSessions.keySet()).forEach(this::leaveRealm);

        worker.close();
    }
}
