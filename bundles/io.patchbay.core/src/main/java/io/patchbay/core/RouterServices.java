package io.patchbay.core;

import io.patchbay.api.cluster.ClusterProtocol;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.session.EventTaps;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.SessionTerminator;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.core.meta.RoutingProcedures;

import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/**
 * Publishes the parts of the {@link Router} as OSGi services. This is a separate component so that
 * the router is fully active before other bundles react by registering services that it binds.
 */
@Component(
        immediate = true,
        service = {})
public final class RouterServices {
    private final BundleContext bundle;
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();

    @Activate
    public RouterServices(BundleContext bundle, @Reference Router router) {
        this.bundle = bundle;
        register(ReadyCheck.class, router::unmetCondition, ReadyCheck.ROUTING);
        register(Runnable.class, router::drain, "patchbay.shutdown=drain");
        register(MetricSource.class, router.newMetrics());
        register(SessionTerminator.class, router.realms());
        register(EventTaps.class, router.realms().taps());
        register(ManagementProcedures.class, new RoutingProcedures(router.realms()));
        register(LocalSessions.class, router.newLocalSessions());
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

    @Deactivate
    void deactivate() {
        registrations.reversed().forEach(ServiceRegistration::unregister);
    }
}
