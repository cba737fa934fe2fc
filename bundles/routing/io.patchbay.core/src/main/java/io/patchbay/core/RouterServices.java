package io.patchbay.core;

import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.core.meta.RoomProcedures;
import io.patchbay.core.meta.RoutingProcedures;
import io.patchbay.core.realm.RealmTrafficView;
import io.patchbay.core.session.PluginVetoes;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.deploy.BundleAbsenceWatcher;
import io.patchbay.spi.deploy.PendingStart;
import io.patchbay.spi.deploy.ShutdownParticipant;
import io.patchbay.spi.realm.AuthorizerPlugins;
import io.patchbay.spi.session.EventTaps;
import io.patchbay.spi.session.RawSessions;
import io.patchbay.spi.session.SessionTerminator;
import io.patchbay.spi.traffic.TrafficSource;

import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.List;

/**
 * Publishes the parts of the {@link Router} as OSGi services. This is a separate component so that
 * the router is fully active before other bundles react by registering services that it binds.
 */
@Component(
        immediate = true,
        service = {})
public final class RouterServices {
    private static final String BRIDGE = "io.patchbay.bridge";
    private static final String CLUSTER = "io.patchbay.cluster";

    private final BundleContext bundle;
    private final Router router;
    private final PendingStart pendingStart;
    private final ListenerRegistration bridgePresence;
    private final ListenerRegistration clusterPresence;
    private final ServiceRegistration<EventTaps> taps;
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();

    @Activate
    public RouterServices(BundleContext bundle, @Reference Router router) {
        this.bundle = bundle;
        this.router = router;
        router.context().interceptorRegistry().startServing();
        this.pendingStart = new PendingStart(bundle);
        pendingStart.setPending(true);
        router.directory()
                .setChangeListener(() -> pendingStart.setPending(!router.realms().areLoaded()));
        this.bridgePresence =
                BundleAbsenceWatcher.whenAbsent(
                        bundle, BRIDGE, router.realms().taps()::markBridgeAbsent);
        this.clusterPresence =
                BundleAbsenceWatcher.whenAbsent(bundle, CLUSTER, router::onClusterAbsent);
        register(ReadyCheck.class, router::unmetCondition, ReadyCheck.ROUTING);
        register(
                ShutdownParticipant.class,
                new ShutdownParticipant() {
                    @Override
                    public void drain(Duration timeout) {
                        router.drain(timeout);
                    }
                });
        router.newDataHolders().forEach(holder -> register(DataHolder.class, holder));
        register(MetricSource.class, router.newMetrics());
        register(SessionTerminator.class, router.realms());
        register(AuthorizerPlugins.class, new PluginVetoes(router.context()));
        register(TrafficSource.class, RealmTrafficView.sourceOf(router.realms()));

        this.taps =
                bundle.registerService(EventTaps.class, router.realms().taps(), new Hashtable<>());
        register(ManagementProcedures.class, new RoutingProcedures(router.realms()));
        var sessions = router.newLocalSessions();
        register(ManagementProcedures.class, new RoomProcedures(router.realms(), sessions));
        register(LocalSessions.class, sessions);
        register(RawSessions.class, sessions);
        register(ClusterProtocol.class, router.newRoutingProtocol());
        register(ConnectionAcceptor.class, router.connections());
    }

    /**
     * @param properties service properties in the form {@code key=value}
     */
    private <S> void register(Class<S> type, S service, String... properties) {
        var byKey = new HashMap<String, String>();
        for (String property : properties) {
            String[] parts = property.split("=", 2);
            byKey.put(parts[0], parts[1]);
        }
        registrations.add(bundle.registerService(type, service, FrameworkUtil.asDictionary(byKey)));
    }

    /**
     * Stops the bridge first, so that it consumes no records for subscribers that have left. Drains
     * while the transports are still running.
     */
    @Deactivate
    void deactivate() {
        bridgePresence.close();
        clusterPresence.close();
        taps.unregister();
        router.drainForBundleStop();
        registrations.reversed().forEach(ServiceRegistration::unregister);
        pendingStart.close();
    }
}
