package io.patchbay.identity.endpoints;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.LoginEndpoints;
import io.patchbay.support.http.CorsPolicy;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.support.plugin.Providers;
import io.patchbay.wamp.Uri;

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
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mounts the endpoints of one login type for one realm on an HTTP listener, with one instance per
 * factory configuration. The endpoints are served while a bundle provides that type. Thread-safe.
 */
@Component(
        name = LoginEndpointsComponent.PID,
        configurationPid = LoginEndpointsComponent.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true,
        service = ReadyCheck.class)
@Designate(ocd = LoginEndpointsComponent.Config.class, factory = true)
public final class LoginEndpointsComponent implements ReadyCheck {
    static final String PID = "io.patchbay.identity.endpoints";

    private static final Logger LOG = LoggerFactory.getLogger(LoginEndpointsComponent.class);

    @ObjectClassDefinition(name = "Login endpoints of a realm")
    @interface Config {
        @AttributeDefinition(description = "URI of the realm. Required.")
        String realm() default "";

        @AttributeDefinition(
                description = "Login type: `oauth2`, `oidc`, or one that a plug-in provides.")
        String type() default "oauth2";

        @AttributeDefinition(description = "HTTP listener that serves the endpoints.")
        String listener() default "public";

        @AttributeDefinition(description = "Path prefix of the endpoints.")
        String base_path() default "";

        @AttributeDefinition(
                description =
                        "Comma-separated origins whose pages may call the endpoints. `*` allows"
                                + " all.")
        String cors_origins() default "";

        @AttributeDefinition(
                description =
                        "For `oauth2`, the public URL of the base path. If empty, it is derived"
                                + " from the request.")
        String issuer() default "";
    }

    private final BundleContext bundle;
    private volatile @Nullable Mount mount;
    private volatile String configError = "";
    private final Providers<LoginEndpoints> providers = new Providers<>(LoginEndpoints.class);
    private @Nullable LoginEndpoints mounted;
    private final List<ServiceRegistration<HttpRoute>> registrations = new ArrayList<>();

    /** A valid configuration. */
    private record Mount(
            ConfigReader settings,
            Uri realm,
            String type,
            String listener,
            String basePath,
            List<CorsPolicy> cors) {
        static Mount of(Map<String, Object> properties) {
            ConfigReader settings = ComponentConfig.read(PID, Config.class, properties);
            String basePath = settings.getString("base.path");
            if (!basePath.startsWith("/") || basePath.endsWith("/")) {
                throw settings.invalid("base.path", "a path like /auth");
            }
            return new Mount(
                    settings,
                    realm(settings),
                    settings.getString("type"),
                    settings.getString("listener"),
                    basePath,
                    cors(settings));
        }

        private static List<CorsPolicy> cors(ConfigReader settings) {
            Set<String> origins =
                    Stream.of(settings.get("cors.origins").asString("").split(","))
                            .map(String::strip)
                            .filter(origin -> !origin.isEmpty())
                            .collect(Collectors.toSet());
            return origins.isEmpty()
                    ? List.of()
                    : List.of(
                            new CorsPolicy(
                                    origins,
                                    false,
                                    CorsPolicy.DEFAULT_HEADERS,
                                    CorsPolicy.DEFAULT_MAX_AGE_SECONDS));
        }

        Map<String, String> security() {
            String issuer = settings.get("issuer").asString("");
            return issuer.isEmpty() ? Map.of() : Map.of("issuer", issuer);
        }

        private static Uri realm(ConfigReader settings) {
            try {
                return Uri.of(settings.getString("realm"));
            } catch (IllegalArgumentException e) {
                throw settings.invalid("realm", "the URI of a realm");
            }
        }
    }

    @Activate
    public LoginEndpointsComponent(BundleContext bundle, Map<String, Object> properties) {
        this.bundle = bundle;
        modified(properties);
    }

    /** Applies a configuration. If it is invalid, logs the error and keeps the previous one. */
    @Modified
    synchronized void modified(Map<String, Object> properties) {
        try {
            mount = Mount.of(properties);
            close();
            update();
        } catch (ConfigException e) {
            configError = e.getMessage();
            LOG.error(
                    "{}{}",
                    configError,
                    mount == null ? "" : "; keeping the previous configuration");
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

    @Override
    public Optional<String> unmetCondition() {
        return mount == null ? Optional.of(configError) : Optional.empty();
    }

    @Deactivate
    synchronized void close() {
        registrations.forEach(ServiceRegistration::unregister);
        registrations.clear();
    }

    private void update() {
        Mount current = mount;
        LoginEndpoints provider = current == null ? null : providers.get(current.type);
        if (!registrations.isEmpty() && Objects.equals(provider, mounted)) {
            return;
        }
        close();
        mounted = provider;
        if (current != null && provider != null) {
            register(current, provider);
        }
    }

    private void register(Mount config, LoginEndpoints provider) {
        Dictionary<String, Object> properties = new Hashtable<>();
        properties.put(HttpRoute.LISTENER, config.listener);
        try {
            var endpoints =
                    new LinkedHashMap<>(provider.endpoints(config.realm, config.security()));
            endpoints.replaceAll(
                    (path, handler) ->
                            CorsPolicy.wrap(
                                    config.cors, PluginGuard.guard(HttpHandler.class, handler)));
            for (HttpRoute route :
                    new LoginRoute(config.basePath, endpoints).withWellKnownRoutes()) {
                registrations.add(bundle.registerService(HttpRoute.class, route, properties));
            }
        } catch (IllegalArgumentException e) {
            LOG.error(
                    "Cannot mount login endpoints configured in {}: {}",
                    config.settings.source(),
                    e.getMessage());
        } catch (RuntimeException e) {
            PluginGuard.logFailure(LOG, "Cannot mount login endpoints", provider, e);
        }
    }

    /** Validates a configuration for {@code patchbay config check}. */
    static void checkConfiguration(Map<String, Object> properties, Path base) {
        Mount.of(properties);
    }
}
