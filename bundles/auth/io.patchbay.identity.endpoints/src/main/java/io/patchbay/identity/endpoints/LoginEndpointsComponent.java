package io.patchbay.identity.endpoints;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.LoginEndpoints;
import io.patchbay.support.http.CorsPolicy;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.support.plugin.Providers;
import io.patchbay.support.reload.LiveSettings;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Mounts the endpoints of one login type for one realm on an HTTP listener, with one instance per
 * factory configuration. The endpoints are served while a bundle provides that type. Thread-safe.
 */
@Component(
        name = LoginEndpointsComponent.PID,
        configurationPid = LoginEndpointsComponent.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true,
        service = {})
public final class LoginEndpointsComponent {
    static final String PID = "io.patchbay.identity.endpoints";

    private static final Logger LOG = LoggerFactory.getLogger(LoginEndpointsComponent.class);

    private final BundleContext bundle;
    private final LiveSettings<LoginEndpointsSettings> settings =
            new LiveSettings<>(LoginEndpointsSettings.class);
    private String file = PID;
    private final Providers<LoginEndpoints> providers = new Providers<>(LoginEndpoints.class);
    private @Nullable LoginEndpoints mounted;
    private final List<ServiceRegistration<HttpRoute>> registrations = new ArrayList<>();

    @Activate
    public LoginEndpointsComponent(BundleContext bundle, Map<String, Object> properties) {
        this.bundle = bundle;
        modified(properties);
    }

    @Modified
    synchronized void modified(Map<String, Object> properties) {
        if (settings.update(properties, changed -> unmount())) {
            file = ComponentConfig.source(PID, properties);
            update();
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public synchronized void bindEndpoints(
            LoginEndpoints provider, Map<String, Object> properties) {
        providers.add(provider, properties, LoginEndpoints::type);
        update();
    }

    public synchronized void unbindEndpoints(LoginEndpoints provider) {
        providers.remove(provider);
        update();
    }

    @Activate
    synchronized void start() {
        update();
    }

    @Deactivate
    synchronized void close() {
        settings.close();
        unmount();
    }

    private void unmount() {
        registrations.forEach(ServiceRegistration::unregister);
        registrations.clear();
    }

    private void update() {
        LoginEndpointsSettings current = settings.find().orElse(null);
        LoginEndpoints provider = current == null ? null : providers.get(current.type());
        if (!registrations.isEmpty() && Objects.equals(provider, mounted)) {
            return;
        }
        unmount();
        mounted = provider;
        if (current != null && provider != null) {
            register(current, provider);
        }
    }

    private void register(LoginEndpointsSettings config, LoginEndpoints provider) {
        Dictionary<String, Object> properties = new Hashtable<>();
        properties.put(HttpRoute.LISTENER, config.listener());
        try {
            var endpoints =
                    new LinkedHashMap<>(provider.endpoints(config.realm(), config.security()));
            endpoints.replaceAll(
                    (path, handler) ->
                            CorsPolicy.wrap(
                                    config.cors(), PluginGuard.guard(HttpHandler.class, handler)));
            for (HttpRoute route :
                    new LoginRoute(config.basePath(), endpoints).withWellKnownRoutes()) {
                registrations.add(bundle.registerService(HttpRoute.class, route, properties));
            }
        } catch (IllegalArgumentException e) {
            LOG.error("Cannot mount login endpoints configured in {}: {}", file, e.getMessage());
        } catch (RuntimeException e) {
            PluginGuard.logFailure(LOG, "Cannot mount login endpoints", provider, e);
        }
    }
}
