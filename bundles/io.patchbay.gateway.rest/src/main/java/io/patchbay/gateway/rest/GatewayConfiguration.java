package io.patchbay.gateway.rest;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.gateway.rest.action.ForwardAction;
import io.patchbay.gateway.rest.action.StaticAction;
import io.patchbay.gateway.rest.action.WampCallAction;
import io.patchbay.gateway.rest.action.WampPublishAction;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.gateway.rest.spec.UnknownActionException;
import io.patchbay.support.reload.FileReloader;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Publishes the last valid gateway settings as a service. {@link ApiGatewayComponent} depends on
 * that service, so it restarts after a valid change and keeps running after an invalid one.
 */
@Component(
        name = GatewayConfiguration.PID,
        immediate = true,
        service = {})
@Designate(ocd = GatewayConfiguration.Config.class)
public final class GatewayConfiguration {
    static final String PID = "io.patchbay.gateway.rest";
    private static final String DEFAULT_APIS_FILE = "etc/apis.json";
    private static final Logger LOG = LoggerFactory.getLogger(GatewayConfiguration.class);

    /** Configuration from {@code etc/io.patchbay.gateway.rest.cfg}. */
    @ObjectClassDefinition(name = "Patchbay API gateway")
    @interface Config {
        @AttributeDefinition(
                description = "File with API specifications. It is reloaded when it changes.")
        String apis_file() default DEFAULT_APIS_FILE;

        @AttributeDefinition(
                description =
                        "Comma-separated hosts that the `forward` action may reach, with"
                                + " wildcards such as `*.example.com`. If empty, any constant host in an"
                                + " API specification is allowed.")
        String forward_hosts() default "";

        @AttributeDefinition(
                description =
                        "Time for which a login is reused for requests with the same"
                                + " credentials, in seconds; at most 1 for tickets and tokens. 0"
                                + " authenticates every request.")
        int session_cache_ttl_s() default 30;

        @AttributeDefinition(description = "Names of the HTTP listeners that serve the APIs.")
        String patchbay_http_listener() default "public";
    }

    /** The validated settings. */
    public record Settings(
            String apisFile,
            List<String> forwardHosts,
            Duration sessionTtl,
            List<String> listeners) {
        /** Throws a {@link ConfigException} if the API file is absent and is not the default. */
        void requireApisFile(Path base) {
            Path file = base.resolve(apisFile);
            if (!file.normalize().equals(base.resolve(DEFAULT_APIS_FILE).normalize())) {
                FileReloader.requireExists(file, "apis.file");
            }
        }
    }

    private final BundleContext bundle;
    private ServiceRegistration<Settings> registration;

    @Activate
    public GatewayConfiguration(BundleContext bundle, Map<String, Object> properties) {
        this.bundle = bundle;
        this.registration = bundle.registerService(Settings.class, read(properties), null);
    }

    @Modified
    synchronized void modified(Map<String, Object> properties) {
        try {
            Settings next = read(properties);
            next.requireApisFile(
                    Path.of(Objects.requireNonNullElse(bundle.getProperty("patchbay.base"), ".")));
            registration.unregister();
            registration = bundle.registerService(Settings.class, next, null);
        } catch (ConfigException e) {
            LOG.error(
                    "Invalid API gateway configuration: {}; keeping the previous configuration",
                    e.getMessage());
        }
    }

    @Deactivate
    synchronized void deactivate() {
        registration.unregister();
    }

    private static Settings read(Map<String, Object> properties) {
        ConfigReader config = ComponentConfig.read(PID, Config.class, properties);
        return new Settings(
                config.getString("apis.file"),
                config.getStringList("forward.hosts"),
                Duration.ofSeconds(config.getInt("session.cache.ttl.s", 0, 3600)),
                config.getStringList(HttpRoute.LISTENER));
    }

    /**
     * Validates a configuration and the API file for {@code patchbay config check}, and returns
     * warnings.
     */
    static List<String> checkConfiguration(Map<String, Object> properties, Path base) {
        Settings settings = read(properties);
        settings.requireApisFile(base);
        var forward =
                new ForwardAction(
                        settings.forwardHosts(),
                        request -> {
                            throw new UnsupportedOperationException();
                        });
        var actions = new HashMap<String, GatewayActionHandler>();
        for (GatewayActionHandler action :
                List.of(
                        new WampCallAction(),
                        new WampPublishAction(),
                        new StaticAction(),
                        forward)) {
            actions.put(action.name(), action);
        }
        var warnings = new ArrayList<String>();
        FileReloader.validate(
                base.resolve(settings.apisFile()),
                file -> {
                    for (ConfigReader spec : ApiFileLoader.readSpecs(file)) {
                        try {
                            ApiFileLoader.compile(spec, new ApiCompiler(actions, () -> 1)::compile);
                        } catch (UnknownActionException e) {
                            warnings.add(
                                    file
                                            + ": "
                                            + e.getMessage()
                                            + ", unless a plug-in provides this action type");
                        }
                    }
                });
        return warnings;
    }
}
