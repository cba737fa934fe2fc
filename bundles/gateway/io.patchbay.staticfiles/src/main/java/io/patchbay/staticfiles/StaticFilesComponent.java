package io.patchbay.staticfiles;

import io.patchbay.api.http.HttpRoute;
import io.patchbay.support.reload.LiveSettings;

import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Mounts one directory on an HTTP listener, with one instance per configuration. Thread-safe. */
@Component(
        name = StaticFilesComponent.PID,
        configurationPid = StaticFilesComponent.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true,
        service = {})
public final class StaticFilesComponent {
    static final String PID = "io.patchbay.staticfiles";

    private static final Logger LOG = LoggerFactory.getLogger(StaticFilesComponent.class);

    private final BundleContext bundle;
    private final FileExecutor executor = new FileExecutor();
    private final List<ServiceRegistration<HttpRoute>> registrations = new ArrayList<>();
    private final LiveSettings<StaticSettings> liveSettings;

    @Activate
    public StaticFilesComponent(BundleContext bundle, Map<String, Object> properties) {
        this.bundle = bundle;
        this.liveSettings =
                new LiveSettings<>(StaticSettings.class, LiveSettings.baseDirectory(bundle));
        modified(properties);
    }

    @Modified
    synchronized void modified(Map<String, Object> properties) {
        liveSettings.update(properties, this::mount);
    }

    /** Registers the new routes first, because a listener closes when its last route is removed. */
    private void mount(StaticSettings settings) {
        if (!Files.isDirectory(settings.directory())) {
            LOG.warn(
                    "Static file directory {} does not exist; responding with 404 until it does",
                    settings.directory());
        }
        var previous = List.copyOf(registrations);
        registrations.clear();
        for (HttpRoute route :
                StaticRoute.of(settings, LiveSettings.baseDirectory(bundle), executor)) {
            registrations.add(
                    bundle.registerService(
                            HttpRoute.class,
                            route,
                            FrameworkUtil.asDictionary(
                                    Map.of(HttpRoute.LISTENER, settings.listener()))));
        }
        previous.forEach(ServiceRegistration::unregister);
    }

    @Deactivate
    synchronized void close() {
        registrations.forEach(ServiceRegistration::unregister);
        registrations.clear();
        executor.close();
        liveSettings.close();
    }
}
