package io.patchbay.http.server;

import io.patchbay.support.http.RouteRegistration;
import io.patchbay.support.reload.LiveSettings;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;

import java.util.Map;

/** Serves the {@link PingRoute} on its configured listener. */
@Component(name = PingSettings.PID, immediate = true)
public final class PingComponent {
    private final LiveSettings<PingSettings> settings = new LiveSettings<>(PingSettings.class);
    private final RouteRegistration registration;

    @Activate
    public PingComponent(BundleContext bundle, Map<String, Object> properties) {
        registration = new RouteRegistration(bundle, new PingRoute(), Map.of());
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
