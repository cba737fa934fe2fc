package io.patchbay.metrics;

import io.patchbay.support.http.RouteRegistration;
import io.patchbay.support.reload.LiveSettings;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;

import java.util.Map;

/** Serves the {@link MetricsRoute} on its configured listener. */
@Component(name = MetricsSettings.PID, immediate = true)
public final class MetricsComponent {
    private final LiveSettings<MetricsSettings> settings =
            new LiveSettings<>(MetricsSettings.class);
    private final RouteRegistration registration;

    @Activate
    public MetricsComponent(
            BundleContext bundle, Map<String, Object> properties, @Reference MetricsRoute route) {
        registration = new RouteRegistration(bundle, route, Map.of());
        registration.moveTo(settings.load(properties).listener());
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
