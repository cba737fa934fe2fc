package io.patchbay.support.reload;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingKey;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The settings in force for one component, and the one way to apply a changed {@code .cfg} file. A
 * rejected file leaves the previous settings in force, and is a problem of the node until it is
 * corrected. Thread-safe.
 *
 * <p>A component that cannot exist without settings calls {@link #load} on activation. One with an
 * instance per file calls {@link #update} instead, because a failed activation would be repeated
 * and logged on every lookup of its services. Both call {@link #update} on modification and {@link
 * #close} on deactivation.
 */
public final class LiveSettings<T extends Record> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LiveSettings.class);

    private final Class<T> type;
    private final Path base;
    private final ProblemReporter problems = new ProblemReporter();
    private volatile @Nullable T current;

    /** The properties of the first accepted file, to which settings that need a restart adhere. */
    private Map<String, ?> initial = Map.of();

    /** Creates an instance for a record without paths. */
    public LiveSettings(Class<T> type) {
        this(type, Path.of(""));
    }

    /** Creates an instance that resolves relative paths against a directory. */
    public LiveSettings(Class<T> type, Path base) {
        this.type = type;
        this.base = base;
    }

    /** Returns the base directory of the router, which contains {@code etc/}. */
    public static Path baseDirectory(BundleContext bundle) {
        return Path.of(Objects.requireNonNullElse(bundle.getProperty("patchbay.base"), "."));
    }

    /**
     * Reads and returns the first settings.
     *
     * @throws ConfigException if they are invalid, which fails the activation
     */
    public synchronized T load(Map<String, ?> properties) {
        T settings = SettingsBinder.bind(type, properties, base);
        initial = properties;
        current = settings;
        return settings;
    }

    /**
     * Validates the properties and puts them in force, or reports why they are rejected.
     *
     * @param apply receives valid settings, while {@link #get} still returns the previous ones. It
     *     may reject them with a {@link ConfigException} before it changes anything.
     * @return whether the settings were accepted
     */
    public synchronized boolean update(Map<String, ?> properties, Consumer<T> apply) {
        String file =
                ComponentConfig.source(type.getAnnotation(SettingsFile.class).pid(), properties);
        boolean isFirst = current == null;
        try {
            T settings = SettingsBinder.bind(type, properties, base);
            apply.accept(settings);
            current = settings;
        } catch (ConfigException e) {
            String message = e.getMessage();
            reject(file, message.contains(file) ? message : file + ": " + message);
            return false;
        }
        problems.replaceAll(ProblemKind.CONFIG_INVALID, Map.of());
        problems.replaceAll(ProblemKind.CONFIG_REJECTED, Map.of());
        if (isFirst) {
            initial = properties;
        } else {
            logChange(file, properties);
        }
        return true;
    }

    private void reject(String file, String message) {
        if (current == null) {
            problems.raise(ProblemKind.CONFIG_INVALID, file, message);
            LOG.error("{}; the component is inactive until this is corrected", message);
        } else {
            problems.raise(ProblemKind.CONFIG_REJECTED, file, message);
            LOG.error("{}; keeping the previous configuration", message);
        }
    }

    private void logChange(String file, Map<String, ?> properties) {
        LOG.info("Applied the changed configuration of {}", file);
        List<String> deferred =
                SettingsBinder.keys(type).stream()
                        .map(SettingKey::setting)
                        .filter(Setting::restart)
                        .filter(key -> !text(key, initial).equals(text(key, properties)))
                        .map(Setting::key)
                        .toList();
        if (!deferred.isEmpty()) {
            LOG.warn("{}: changes to {} take effect after a restart", file, deferred);
        }
    }

    private static String text(Setting setting, Map<String, ?> properties) {
        Object value = properties.get(setting.key());
        return value == null ? setting.byDefault() : value.toString().strip();
    }

    /**
     * Returns the last accepted settings.
     *
     * @throws java.util.NoSuchElementException if there are none
     */
    public T get() {
        return find().orElseThrow();
    }

    /** Returns the last accepted settings, if there are any. */
    public Optional<T> find() {
        return Optional.ofNullable(current);
    }

    /** Returns why the latest file was rejected, or empty if it is in force. */
    public Optional<String> error() {
        return problems.problems().stream().map(Problem::message).findFirst();
    }

    /** Withdraws the report of a rejected file. */
    @Override
    public void close() {
        problems.close();
    }
}
