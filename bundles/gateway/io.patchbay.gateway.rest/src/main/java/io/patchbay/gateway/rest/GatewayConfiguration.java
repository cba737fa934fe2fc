package io.patchbay.gateway.rest;

import io.patchbay.support.reload.LiveSettings;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;

import java.util.Map;

/**
 * Publishes the last valid gateway settings as a service. {@link ApiGatewayComponent} depends on
 * that service, so it restarts after a valid change and keeps running after an invalid one.
 */
@Component(
        name = GatewayConfiguration.PID,
        immediate = true,
        service = {})
public final class GatewayConfiguration {
    static final String PID = "io.patchbay.gateway.rest";

    private final BundleContext bundle;
    private final LiveSettings<GatewaySettings> settings;
    private ServiceRegistration<GatewaySettings> registration;

    @Activate
    public GatewayConfiguration(BundleContext bundle, Map<String, Object> properties) {
        this.bundle = bundle;
        this.settings =
                new LiveSettings<>(GatewaySettings.class, LiveSettings.baseDirectory(bundle));
        this.registration =
                bundle.registerService(GatewaySettings.class, settings.load(properties), null);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        settings.update(properties, this::publish);
    }

    private synchronized void publish(GatewaySettings changed) {
        changed.requireApisFile(LiveSettings.baseDirectory(bundle));
        registration.unregister();
        registration = bundle.registerService(GatewaySettings.class, changed, null);
    }

    @Deactivate
    synchronized void deactivate() {
        settings.close();
        registration.unregister();
    }
}
