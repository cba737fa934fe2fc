package io.patchbay.cli.instance;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.config.SettingsCheck;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.connection.LocalInstance;
import io.patchbay.launcher.InstanceConfiguration;
import io.patchbay.launcher.SettingsDeclaration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
        var components = new ArrayList<Component>();
        launcher.defaults()
                .forEach(
                        (name, defaults) ->
                                components.add(read(base.resolve("etc").resolve(name), defaults)));
        List<Path> bundles = launcher.bundles();
        try (var loader = new BundleClassLoader(environment.home(), bundles)) {
            files(bundles)
                    .forEach(
                            (file, declaration) ->
                                    components.add(read(file, defaults(declaration, loader))));
        }
        components.sort(Comparator.comparing(Component::name));
        return components;
    }

    private static Map<String, String> defaults(
            SettingsDeclaration declaration, ClassLoader loader) {
        try {
            return SettingsBinder.defaults(declaration.load(loader));
        } catch (ClassNotFoundException | LinkageError e) {
            return Map.of(); // check() reports this
        }
    }

    /**
     * Returns the files that an enabled component reads, and the default path for each component
     * that runs without one.
     */
    private Map<Path, SettingsDeclaration> files(List<Path> bundles) {
        Map<String, SettingsDeclaration> declarations = SettingsDeclaration.readAll(bundles);
        var files = new TreeMap<Path, SettingsDeclaration>();

        for (Path file : new LocalInstance(base).list("etc")) {
            SettingsDeclaration declaration = declarations.get(pid(file));
            if (file.toString().endsWith(".cfg") && declaration != null) {
                files.put(file, declaration);
            }
        }
        for (SettingsDeclaration declaration : declarations.values()) {
            boolean runsWithoutFile =
                    declaration.instances() != SettingsFile.Instances.ZERO_OR_MORE;
            if (runsWithoutFile && !files.containsValue(declaration)) {
                files.put(base.resolve("etc/" + declaration.pid() + ".cfg"), declaration);
            }
        }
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
                .forEach((key, text) -> settings.put(key, new Setting(expand(text), source(text))));
        return new Component(file, pid(file), settings);
    }

    private String source(String text) {
        return ENVIRONMENT_VARIABLE
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .filter(environment.variables()::containsKey)
                .findFirst()
                .map("$"::concat)
                .orElse("file");
    }

    private String expand(String text) {
        return SYSTEM_PROPERTY
                .matcher(launcher.expand(text).replace("${patchbay.base}", base.toString()))
                .replaceAll(
                        match ->
                                Matcher.quoteReplacement(
                                        System.getProperty(match.group(1), match.group())));
    }

    /**
     * Validates all files with the code that the router uses, and returns the problems, or one
     * finding that there are none.
     */
    List<Finding> check() throws IOException {
        var findings = new LinkedHashSet<Finding>();
        launcher.errors().forEach(message -> findings.add(error(message)));
        for (Path file : new LocalInstance(base).list("deploy")) {
            if (file.toString().endsWith(".cfg")) {
                findings.add(warning(file + " is ignored; settings are read only from etc/"));
            }
        }
        try {
            List<Path> bundles = launcher.bundles();
            try (var loader = new BundleClassLoader(environment.home(), bundles)) {
                files(bundles)
                        .forEach(
                                (file, declaration) ->
                                        findings.addAll(check(file, declaration, loader)));
            }
        } catch (ConfigException e) {
            findings.add(error(e.getMessage()));
        }
        return findings.isEmpty()
                ? List.of(Finding.ok(SUBJECT, base.resolve("etc") + " is valid"))
                : List.copyOf(findings);
    }

    private List<Finding> check(Path file, SettingsDeclaration declaration, ClassLoader loader) {
        try {
            var properties =
                    new HashMap<String, Object>(
                            Map.of(ComponentConfig.FILE, file.toFile().toURI().toString()));
            read(file, Map.of())
                    .settings
                    .forEach((key, setting) -> properties.put(key, setting.value));
            Record settings = SettingsBinder.bind(declaration.load(loader), properties, base);
            List<String> warnings =
                    settings instanceof SettingsCheck documents ? documents.check(base) : List.of();
            return warnings.stream().map(OfflineConfiguration::warning).toList();
        } catch (RuntimeException e) {
            return List.of(error(String.valueOf(e.getMessage())));
        } catch (ClassNotFoundException | LinkageError e) {
            return List.of(warning(file + " cannot be checked without the router: " + e));
        }
    }

    private static Finding error(String message) {
        return Finding.error(SUBJECT, message, "");
    }

    private static Finding warning(String message) {
        return Finding.warning(SUBJECT, message, "");
    }
}
