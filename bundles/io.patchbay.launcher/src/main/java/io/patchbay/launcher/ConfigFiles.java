package io.patchbay.launcher;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.http.HttpRoute;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds configuration files that no component would read, or that are ambiguous.
 *
 * <p>The PIDs are listed here, not taken from the installed bundles, because a file remains valid
 * while its bundle is absent. Files that do not resemble Patchbay's are left to plug-ins.
 */
final class ConfigFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigFiles.class);
    private static final String PREFIX = "io.patchbay.";
    private static final Set<String> SINGLETONS =
            Set.of(
                    "bridge",
                    "cluster",
                    "console",
                    "core",
                    "deployer",
                    "gateway.outbound",
                    "gateway.rest",
                    "net",
                    "relay",
                    "security",
                    "store",
                    "tracing");

    /** Components that have either one unnamed file or any number of named files. */
    private static final Set<String> FACTORIES =
            Set.of(
                    "auth.jwt",
                    "http",
                    "identity.endpoints",
                    "staticfiles",
                    "transport.longpoll",
                    "transport.rawsocket",
                    "transport.sse",
                    "transport.websocket");

    /** Components whose only key is a service property, which they do not read themselves. */
    private static final Set<String> ROUTES =
            Set.of(
                    "management.rest.PingRoute",
                    "management.rest.ReadyRoute",
                    "management.rest.api.AdminApi",
                    "metrics.MetricsRoute");

    /** Components that select their HTTP listener with the key {@code listener}. */
    private static final Set<String> ENDPOINTS =
            Set.of(
                    "console",
                    "identity.endpoints",
                    "staticfiles",
                    "transport.longpoll",
                    "transport.sse",
                    "transport.websocket");

    private static final List<String> COMPONENTS =
            Stream.of(SINGLETONS, FACTORIES, ROUTES).flatMap(Set::stream).toList();

    private final List<Path> directories;
    private List<String> logged = List.of();

    ConfigFiles(Path... directories) {
        this.directories = List.of(directories);
    }

    /** Throws a {@link StartupException} that lists all errors, if there are any. */
    void validate() {
        List<String> errors = errors();
        if (!errors.isEmpty()) {
            throw new StartupException(String.join("\n", errors));
        }
    }

    /** Calls {@link #refresh} periodically, until the process exits. */
    void watch(Duration interval) {
        Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("patchbay-watch").factory())
                .scheduleWithFixedDelay(
                        this::refresh, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Logs the errors that have appeared since the last call. */
    void refresh() {
        List<String> errors = errors();
        for (String error : errors) {
            if (!logged.contains(error)) {
                LOG.error("{}; the next start will fail unless this is corrected", error);
            }
        }
        logged = errors;
    }

    List<String> errors() {
        var errors = new ArrayList<String>();
        var filesByPid = new HashMap<String, Path>();
        List<Path> files = directories.stream().flatMap(ConfigFiles::list).toList();
        Set<String> listeners = listenerNames(files);
        for (Path file : files) {
            try {
                check(file, filesByPid, listeners);
            } catch (ConfigException e) {
                errors.add(e.getMessage());
            }
        }
        return errors;
    }

    private static Stream<Path> list(Path directory) {
        return Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.matches("[^.].*\\.(cfg|config)"))
                .sorted()
                .map(directory::resolve);
    }

    /** Returns the PID and, if the file has one, the instance name. */
    private static String[] nameParts(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.substring(0, name.lastIndexOf('.')).split("[-~]", 2);
    }

    /** Includes the default listeners, whose files may be deleted to disable them. */
    private static Set<String> listenerNames(List<Path> files) {
        var names = new HashSet<>(Set.of("public", "admin"));
        for (Path file : files) {
            String[] parts = nameParts(file);
            if (parts[0].equals(PREFIX + "http")) {
                names.add(parts.length == 1 ? "default" : parts[1]);
            }
        }
        return names;
    }

    private static void rejectUnknownListeners(
            ConfigReader keys, String component, Set<String> listeners) {
        String key = ENDPOINTS.contains(component) ? "listener" : HttpRoute.LISTENER;
        String value = keys.getString(key, "public").strip();
        if (value.contains("$") || value.contains("\"")) {
            return; // File Install resolves variables and typed values
        }
        for (String name :
                component.equals("gateway.rest") ? keys.getStringList(key) : List.of(value)) {
            if (!listeners.contains(name)) {
                throw keys.invalid(
                        key,
                        "a listener defined by a file %shttp-<name>.cfg; the closest valid name is \"%s\""
                                .formatted(
                                        PREFIX,
                                        ConfigReader.closest(name, listeners).orElseThrow()));
            }
        }
    }

    private static void check(Path file, Map<String, Path> filesByPid, Set<String> listeners) {
        String name = String.valueOf(file.getFileName());
        String[] parts = nameParts(file);
        rejectConflicts(file, String.join("~", parts), filesByPid);
        String pid = parts[0];
        String suffix = pid.replace(PREFIX, "");
        String component =
                COMPONENTS.contains(suffix)
                        ? suffix
                        : ConfigReader.closest(suffix, COMPONENTS).orElseThrow();
        boolean isFactory = FACTORIES.contains(component);
        if (pid.equals(PREFIX + component) && (isFactory || parts.length == 1)) {
            if (name.endsWith(".cfg")) {
                var keys = ConfigReader.of(file.toString(), ComponentConfig.loadCfg(file));
                if (ROUTES.contains(component)) {
                    keys.rejectUnknownKeys(Set.of(HttpRoute.LISTENER));
                }
                rejectUnknownListeners(keys, component, listeners);
            }
        } else if (pid.equals(component) || hasReservedPrefix(pid)) {
            throw new ConfigException(
                    "%s: unknown configuration file; the closest valid name is %s%s%s.cfg"
                            .formatted(file, PREFIX, component, isFactory ? "[-<name>]" : ""));
        }
    }

    private static void rejectConflicts(Path file, String pid, Map<String, Path> filesByPid) {
        for (var entry : filesByPid.entrySet()) {
            String other = entry.getKey();
            if (other.equals(pid) || other.startsWith(pid + "~") || pid.startsWith(other + "~")) {
                throw new ConfigException(
                        file + " and " + entry.getValue() + " configure the same component");
            }
        }
        filesByPid.put(pid, file);
    }

    /** Also matches the prefix without {@code io.}, or with one typo. */
    private static boolean hasReservedPrefix(String pid) {
        String start =
                pid.substring(0, Math.min(pid.length(), PREFIX.length())).toLowerCase(Locale.ROOT);
        return start.startsWith("patchbay.") || ConfigReader.editDistance(start, PREFIX) <= 2;
    }
}
