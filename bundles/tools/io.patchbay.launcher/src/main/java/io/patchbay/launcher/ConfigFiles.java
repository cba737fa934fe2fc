package io.patchbay.launcher;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.deployer.feature.Feature;
import io.patchbay.deployer.feature.FeatureCatalog;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds configuration files that cannot be parsed, that no component would read, or that are
 * ambiguous. Thread-safe.
 *
 * <p>The PIDs are those of all features, installed or not, because a file remains valid while its
 * feature is disabled. Files that do not resemble Patchbay's belong to plug-ins, and are only
 * parsed.
 */
final class ConfigFiles {

    private static final String PREFIX = "io.patchbay.";

    /** The only component that can be served by several listeners. */
    private static final String GATEWAY = PREFIX + "gateway.rest";

    private final Map<String, SettingsFile.Instances> components;
    private final Path directory;

    ConfigFiles(Map<String, SettingsFile.Instances> components, Path directory) {
        this.components = components;
        this.directory = directory;
    }

    /** Returns the files of an instance, with the components of its installation. */
    static ConfigFiles of(DirectoryLayout layout) {
        var catalog = new FeatureCatalog(layout.home());
        var features = new ArrayList<>(catalog.selectable());
        features.add(FeatureCatalog.PLATFORM);
        var components = new HashMap<String, SettingsFile.Instances>();
        for (Feature.Entry bundle : catalog.bundles(features)) {
            if (!bundle.artifact().startsWith(PREFIX)) {
                continue;
            }
            Optional<List<SettingsDeclaration>> declared = SettingsDeclaration.read(bundle.jar());
            if (declared.isPresent()) {
                declared.get().forEach(each -> components.put(each.pid(), each.instances()));
            } else {
                // A PID is usually the name of its bundle, so the file of a removed jar stays
                // valid.
                components.put(bundle.artifact(), SettingsFile.Instances.ONE_OR_MORE);
            }
        }
        return new ConfigFiles(components, layout.etc());
    }

    /** Throws a {@link StartupException} that lists all errors, if there are any. */
    void validate() {
        Collection<String> errors = errors().values().stream().distinct().toList();
        if (!errors.isEmpty()) {
            throw new StartupException(String.join("\n", errors));
        }
    }

    /** Returns the errors by file name. */
    Map<String, String> errors() {
        var errors = new LinkedHashMap<String, String>();
        if (directory.toFile().list() == null && !Files.notExists(directory, NOFOLLOW_LINKS)) {
            return Map.of("etc", directory + ": cannot be read, expected a directory");
        }
        // The script passes only a readable file to Logback, which would otherwise use the
        // defaults.
        Path logback = directory.resolve("logback.xml");
        if (Files.exists(logback, NOFOLLOW_LINKS)
                && !(Files.isRegularFile(logback) && Files.isReadable(logback))) {
            errors.put("logback.xml", logback + ": cannot be read, expected a file");
        }
        List<Path> files = list(directory).toList();
        addConflicts(files, errors);
        Set<String> listeners = listenerNames(files);
        for (Path file : files) {
            try {
                check(file, listeners);
            } catch (ConfigException e) {
                errors.putIfAbsent(String.valueOf(file.getFileName()), e.getMessage());
            }
        }
        return errors;
    }

    /**
     * Returns the modification time, the size and the readability of each file in the directory,
     * whatever its type. Symbolic links are followed.
     */
    Map<File, List<?>> versions() {
        var versions = new HashMap<File, List<?>>();

        for (File file : Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0])) {
            versions.put(file, List.of(file.lastModified(), file.length(), file.canRead()));
        }
        return versions;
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

    private static void rejectUnknownListeners(Path file, String pid, Set<String> listeners) {
        Map<String, String> values = ComponentConfig.loadCfg(file);
        var keys = ConfigReader.of(file.toString(), values);
        for (String key : values.keySet()) {
            String value = keys.getString(key).strip();
            boolean isResolvedLater = value.contains("$") || value.contains("\"");
            if (!key.matches("(\\w+\\.)?listener") || isResolvedLater) {
                continue;
            }
            for (String name : pid.equals(GATEWAY) ? keys.getStringList(key) : List.of(value)) {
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
    }

    private void check(Path file, Set<String> listeners) {
        String[] parts = nameParts(file);
        String pid = parts[0];
        boolean isNamedInstance = parts.length > 1;
        if (components.containsKey(pid) && (!isNamedInstance || allowsNamedInstances(pid))) {
            if (!file.toString().endsWith(".cfg")) {
                throw new ConfigException(file + ": only files that end in .cfg are read");
            }
            rejectUnknownListeners(file, pid, listeners);
        } else if (components.containsKey(PREFIX + pid) || hasReservedPrefix(pid)) {
            String closest =
                    ConfigReader.closest(PREFIX + pid.replace(PREFIX, ""), components.keySet())
                            .orElse(PREFIX + "core");
            throw new ConfigException(
                    "%s: unknown configuration file; the closest valid name is %s%s.cfg"
                            .formatted(
                                    file,
                                    closest,
                                    allowsNamedInstances(closest) ? "[-<name>]" : ""));
        } else if (file.toString().endsWith(".cfg")) {
            ComponentConfig.loadCfg(file);
        }
    }

    private boolean allowsNamedInstances(String pid) {
        return components.get(pid) != SettingsFile.Instances.ONE;
    }

    /** Rejects both files of a conflict, so that whichever is in force stays in force. */
    private static void addConflicts(List<Path> files, Map<String, String> errors) {
        var filesByPid = new HashMap<String, Path>();
        for (Path file : files) {
            String pid = String.join("~", nameParts(file));
            for (var entry : filesByPid.entrySet()) {
                String other = entry.getKey();
                if (other.equals(pid)
                        || other.startsWith(pid + "~")
                        || pid.startsWith(other + "~")) {
                    String error =
                            file + " and " + entry.getValue() + " configure the same component";
                    errors.putIfAbsent(String.valueOf(file.getFileName()), error);
                    errors.putIfAbsent(String.valueOf(entry.getValue().getFileName()), error);
                }
            }
            filesByPid.put(pid, file);
        }
    }

    /** Also matches the prefix without {@code io.}, or with one typo. */
    private static boolean hasReservedPrefix(String pid) {
        String start =
                pid.substring(0, Math.min(pid.length(), PREFIX.length())).toLowerCase(Locale.ROOT);
        return start.startsWith("patchbay.") || ConfigReader.editDistance(start, PREFIX) <= 2;
    }
}
