package io.patchbay.staticfiles;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.http.HttpRoute;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Mounts one directory on an HTTP listener, with one instance per configuration. Thread-safe. */
@Component(
        name = StaticFilesComponent.PID,
        configurationPid = StaticFilesComponent.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true,
        service = ReadyCheck.class)
@Designate(ocd = StaticFilesComponent.Config.class, factory = true)
public final class StaticFilesComponent implements ReadyCheck {
    static final String PID = "io.patchbay.staticfiles";

    private static final Logger LOG = LoggerFactory.getLogger(StaticFilesComponent.class);

    @ObjectClassDefinition(name = "Static files")
    @interface Config {
        @AttributeDefinition(description = "Directory to serve. Required.")
        String directory() default "";

        @AttributeDefinition(description = "HTTP listener that serves the directory.")
        String listener() default "public";

        @AttributeDefinition(description = "URL path of the directory.")
        String path() default "/";

        @AttributeDefinition(description = "File that is served for a directory.")
        String index_file() default "index.html";

        @AttributeDefinition(
                description =
                        "File that is served instead of a 404 response, for single-page"
                                + " applications. The path is relative to `directory`.")
        String fallback_file() default "";

        @AttributeDefinition(
                description =
                        "Time for which clients may use a file without revalidating it, in"
                                + " seconds. With 0, they always revalidate.")
        int cache_max_age_s() default 0;

        @AttributeDefinition(
                description =
                        "Additional content types, as comma-separated `extension=type` pairs.")
        String content_types() default "";
    }

    private final BundleContext bundle;
    private final FileExecutor executor = new FileExecutor();
    private final List<ServiceRegistration<HttpRoute>> registrations = new ArrayList<>();
    private volatile @Nullable String startupError;

    @Activate
    public StaticFilesComponent(BundleContext bundle, Map<String, Object> properties) {
        this.bundle = bundle;
        modified(properties);
    }

    /** Validates a configuration without applying it; see {@code ComponentConfig}. */
    static void checkConfiguration(Map<String, Object> properties, Path base) {
        StaticSettings.of(properties, base);
    }

    /** Applies a configuration. If it is invalid, logs the error and keeps the previous one. */
    @Modified
    synchronized void modified(Map<String, Object> properties) {
        Path base = Path.of(Objects.requireNonNullElse(bundle.getProperty("patchbay.base"), "."));
        try {
            mount(StaticSettings.of(properties, base));
            startupError = null;
        } catch (ConfigException e) {
            if (registrations.isEmpty()) {
                startupError = e.getMessage();
                LOG.error("{}", e.getMessage());
            } else {
                LOG.error("{}; keeping the previous configuration", e.getMessage());
            }
        }
    }

    /** Registers the new routes first, because a listener closes when its last route is removed. */
    private void mount(StaticSettings settings) {
        if (!Files.isDirectory(settings.root().directory())) {
            LOG.warn(
                    "Static file directory {} does not exist; responding with 404 until it does",
                    settings.root().directory());
        }
        var previous = List.copyOf(registrations);
        registrations.clear();
        for (HttpRoute route : StaticRoute.of(settings, executor)) {
            registrations.add(
                    bundle.registerService(
                            HttpRoute.class,
                            route,
                            FrameworkUtil.asDictionary(
                                    Map.of(HttpRoute.LISTENER, settings.listener()))));
        }
        previous.forEach(ServiceRegistration::unregister);
    }

    @Override
    public Optional<String> unmetCondition() {
        return Optional.ofNullable(startupError);
    }

    @Deactivate
    synchronized void close() {
        registrations.forEach(ServiceRegistration::unregister);
        registrations.clear();
        executor.close();
    }
}
