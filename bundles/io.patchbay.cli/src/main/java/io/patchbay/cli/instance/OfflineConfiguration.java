package io.patchbay.cli.instance;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.LocalInstance;
import io.patchbay.launcher.InstanceConfiguration;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads and validates the configuration of an instance without starting the router. Variables are
 * taken from this process's environment.
 */
final class OfflineConfiguration {
    private static final String SUBJECT = "configuration";
    private static final Pattern ENVIRONMENT_VARIABLE = Pattern.compile("\\$\\[env:(\\w+)");
    private static final Pattern SYSTEM_PROPERTY = Pattern.compile("\\$\\{([^}]+)}");

    private final Environment environment;
    private final Path base;
    private final InstanceConfiguration launcher;

    /**
     * The effective value of a key.
     *
     * @param source {@code default}, {@code file}, or the environment variable
     */
    record Setting(String value, String source) {}

    /** The settings of one component instance. The file need not exist. */
    record Component(Path file, String pid, Map<String, Setting> settings) {
        String name() {
            return String.valueOf(file.getFileName());
        }

        /** Returns the value of a key, or an empty string. */
        String get(String key) {
            return settings.getOrDefault(key, new Setting("", "")).value;
        }
    }

    OfflineConfiguration(Environment environment, LocalInstance instance) {
        this.environment = environment;
        // A named node gets its links to the shared directories at its first start.
        this.base =
                Files.exists(instance.base().resolve("etc")) ? instance.base() : environment.base();
        if (!Files.isDirectory(base.resolve("etc"))) {
            throw new CommandException(
                    ExitCode.FAILURE,
                    base.resolve("etc") + " does not exist",
                    "Copy "
                            + environment.home().resolve("etc")
                            + " there, or correct PATCHBAY_BASE.");
        }
        this.launcher =
                new InstanceConfiguration(environment.home(), base, environment.variables());
    }

    /**
     * Returns the settings of the launcher and of the enabled components.
     *
     * @throws ConfigException if a file cannot be parsed
     */
    List<Component> components() throws IOException {
        var catalog = new ComponentCatalog(launcher.bundles());
        var components = new ArrayList<Component>();
        launcher.defaults()
                .forEach(
                        (name, defaults) ->
                                components.add(read(base.resolve("etc").resolve(name), defaults)));
        files(catalog).forEach(file -> components.add(read(file, catalog.defaults(pid(file)))));
        components.sort(Comparator.comparing(Component::name));
        return components;
    }

    /**
     * Returns the files that an enabled component reads, and the default path for each component
     * that runs without one.
     */
    private List<Path> files(ComponentCatalog catalog) {
        var files = new ArrayList<Path>();
        for (Path directory : List.of(base.resolve("etc"), base.resolve("deploy"))) {
            Stream.ofNullable(directory.toFile().list())
                    .flatMap(Stream::of)
                    .filter(name -> name.endsWith(".cfg"))
                    .sorted()
                    .map(directory::resolve)
                    .filter(file -> !catalog.implementations(pid(file)).isEmpty())
                    .forEach(files::add);
        }
        List<String> configured = files.stream().map(OfflineConfiguration::pid).toList();
        catalog.optionalPids().stream()
                .filter(pid -> !configured.contains(pid))
                .forEach(pid -> files.add(base.resolve("etc/" + pid + ".cfg")));
        return files;
    }

    private static String pid(Path file) {
        return String.valueOf(file.getFileName()).replaceFirst("([-~].*)?\\.\\w+$", "");
    }

    private Component read(Path file, Map<String, ?> defaults) {
        var settings = new TreeMap<String, Setting>();
        defaults.forEach(
                (key, value) -> settings.put(key, new Setting(String.valueOf(value), "default")));
        ComponentConfig.load(file)
                .forEach(
                        (key, text) -> {
                            Optional<String> variable =
                                    ENVIRONMENT_VARIABLE
                                            .matcher(text)
                                            .results()
                                            .map(match -> match.group(1))
                                            .filter(environment.variables()::containsKey)
                                            .findFirst();
                            settings.put(
                                    key,
                                    new Setting(
                                            expand(text),
                                            variable.map("$"::concat).orElse("file")));
                        });
        return new Component(file, pid(file), settings);
    }

    private String expand(String text) {
        return SYSTEM_PROPERTY
                .matcher(launcher.expand(text))
                .replaceAll(
                        match ->
                                Matcher.quoteReplacement(
                                        match.group(1).equals("patchbay.base")
                                                ? base.toString()
                                                : System.getProperty(
                                                        match.group(1), match.group())));
    }

    /**
     * Validates all files with the code that the router uses, and returns the problems, or one
     * finding that there are none.
     */
    List<Finding> check() throws IOException {
        var findings = new LinkedHashSet<Finding>();
        launcher.errors().forEach(message -> findings.add(error(message)));
        try {
            List<Path> bundles = launcher.bundles();
            var catalog = new ComponentCatalog(bundles);
            try (URLClassLoader loader = isolatedLoader(bundles)) {
                files(catalog).forEach(file -> findings.addAll(check(file, catalog, loader)));
            }
        } catch (ConfigException e) {
            findings.add(error(e.getMessage()));
        }
        return findings.isEmpty()
                ? List.of(Finding.ok(SUBJECT, base.resolve("etc") + " is valid"))
                : List.copyOf(findings);
    }

    private List<Finding> check(Path file, ComponentCatalog catalog, ClassLoader loader) {
        var findings = new ArrayList<Finding>();
        try {
            var properties =
                    new HashMap<String, Object>(
                            Map.of("felix.fileinstall.filename", file.toFile().toURI().toString()));
            read(file, Map.of())
                    .settings
                    .forEach((key, setting) -> properties.put(key, setting.value));
            for (String type : catalog.implementations(pid(file))) {
                for (Method method : Class.forName(type, false, loader).getDeclaredMethods()) {
                    if (method.getName().equals("checkConfiguration")) {
                        method.setAccessible(true);
                        Values.array(method.invoke(null, properties, base))
                                .forEach(
                                        text ->
                                                findings.add(
                                                        Finding.warning(
                                                                SUBJECT, text.toString(), "")));
                    }
                }
            }
        } catch (InvocationTargetException e) {
            findings.add(
                    e.getCause() instanceof RuntimeException failure
                            ? error(String.valueOf(failure.getMessage()))
                            : unchecked(file, e.getCause()));
        } catch (ConfigException e) {
            findings.add(error(e.getMessage()));
        } catch (ReflectiveOperationException | LinkageError e) {
            findings.add(unchecked(file, e));
        }
        return findings;
    }

    private static Finding error(String message) {
        return Finding.error(SUBJECT, message, "");
    }

    private static Finding unchecked(Path file, @Nullable Throwable cause) {
        return Finding.warning(
                SUBJECT, file + " cannot be checked without the router: " + cause, "");
    }

    /**
     * Returns a class loader with the bundles and the APIs that the framework exports to them, but
     * without Logback, which would create log files.
     */
    private URLClassLoader isolatedLoader(List<Path> bundles) throws IOException {
        var urls = new ArrayList<URL>();
        try (DirectoryStream<Path> exported =
                Files.newDirectoryStream(
                        environment.home().resolve("lib"), "{org.*,slf4j-api*}.jar")) {
            for (Path jar : exported) {
                urls.add(jar.toUri().toURL());
            }
        }
        for (Path jar : bundles) {
            urls.add(jar.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
}
