package io.patchbay.management.rest;

import io.patchbay.api.http.HttpRoute;
import io.patchbay.management.rest.api.AdminApi;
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
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the admin API and the readiness probe on their configured listeners. The probe also
 * answers while the API waits for the core. Thread-safe.
 */
@Component(name = AdminSettings.PID, immediate = true)
public final class AdminComponent {
    private final LiveSettings<AdminSettings> settings = new LiveSettings<>(AdminSettings.class);
    private final Map<AdminApi, RouteRegistration> apis = new ConcurrentHashMap<>();
    private final BundleContext bundle;
    private final RouteRegistration probe;

    @Activate
    public AdminComponent(
            BundleContext bundle, Map<String, Object> properties, @Reference ReadyRoute ready) {
        this.bundle = bundle;
        this.probe = new RouteRegistration(bundle, ready, Map.of());
        probe.moveTo(settings.load(properties).readyListener());
    }

    @Modified
    void modified(Map<String, Object> properties) {
        settings.update(properties, changed -> probe.moveTo(changed.readyListener()));
        apis.values().forEach(api -> api.moveTo(settings.get().listener()));
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addApi(AdminApi api) {
        var registration = new RouteRegistration(bundle, api, Map.of(HttpRoute.ENDPOINT, "admin"));
        apis.computeIfAbsent(api, added -> registration).moveTo(settings.get().listener());
    }

    void removeApi(AdminApi api) {
        Optional.ofNullable(apis.remove(api)).ifPresent(RouteRegistration::close);
    }

    @Deactivate
    void deactivate() {
        settings.close();
        probe.close();
    }
}
