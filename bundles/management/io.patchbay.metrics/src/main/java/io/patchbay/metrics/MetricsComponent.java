package io.patchbay.metrics;

import io.patchbay.spi.management.AdminAccess;
import io.patchbay.support.http.RouteRegistration;
import io.patchbay.support.reload.LiveSettings;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.util.Map;

/** Serves the {@link MetricsRoute} on its configured listener. */
@Component(name = MetricsSettings.PID, immediate = true)
public final class MetricsComponent {
    private final LiveSettings<MetricsSettings> settings =
            new LiveSettings<>(MetricsSettings.class);
    private final MetricsRoute route;
    private final RouteRegistration registration;

    @Activate
    public MetricsComponent(
            BundleContext bundle, Map<String, Object> properties, @Reference MetricsRoute route) {
        this.route = route;
        registration = new RouteRegistration(bundle, route, Map.of());
        registration.moveTo(settings.load(properties).listener());
    }

    /** Bound here, because the admin API depends on the procedures that use the route. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setAccess(AdminAccess access) {
        route.setAccess(access);
    }

    void unsetAccess(AdminAccess access) {
        route.unsetAccess(access);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        settings.update(properties, changed -> registration.moveTo(changed.listener()));
    }

    @Deactivate
    void deactivate() {
        settings.close();
        registration.close();
    }
}
