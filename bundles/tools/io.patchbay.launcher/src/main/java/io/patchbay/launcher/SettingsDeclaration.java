package io.patchbay.launcher;

import io.patchbay.api.config.SettingsFile;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;

/**
 * A {@link SettingsFile} as the manifest of its bundle lists it, which can be read without loading
 * classes.
 *
 * @param recordName the binary name of the settings record
 */
public record SettingsDeclaration(String pid, SettingsFile.Instances instances, String recordName) {
    private static final Pattern CAPABILITY =
            Pattern.compile(Pattern.quote(SettingsFile.NAMESPACE) + ";[^,]*");
    private static final Pattern ATTRIBUTE = Pattern.compile(";([\\w.]+)=\"?([^\";]*)");

    /**
     * Returns the declarations of several jars by PID. The first jar that declares a PID wins.
     * Skips the jars that cannot be read, which {@code patchbay check} reports.
     */
    public static Map<String, SettingsDeclaration> readAll(List<Path> jars) {
        var declarations = new TreeMap<String, SettingsDeclaration>();
        for (Path jar : jars) {
            read(jar).orElse(List.of()).forEach(each -> declarations.putIfAbsent(each.pid, each));
        }
        return declarations;
    }

    /** Returns the declarations of a jar, or empty if it cannot be read. */
    static Optional<List<SettingsDeclaration>> read(Path jar) {
        try (var file = new JarFile(jar.toFile(), false)) {
            Manifest manifest = Objects.requireNonNullElseGet(file.getManifest(), Manifest::new);
            String header = manifest.getMainAttributes().getValue("Provide-Capability");
            return Optional.of(
                    CAPABILITY
                            .matcher(Objects.requireNonNullElse(header, ""))
                            .results()
                            .map(clause -> parse(clause.group()))
                            .toList());
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static SettingsDeclaration parse(String clause) {
        var attributes = new HashMap<String, String>();
        ATTRIBUTE
                .matcher(clause)
                .results()
                .forEach(pair -> attributes.put(pair.group(1), pair.group(2)));
        return new SettingsDeclaration(
                attributes.getOrDefault(SettingsFile.NAMESPACE, ""),
                SettingsFile.Instances.valueOf(attributes.getOrDefault("instances", "ONE")),
                attributes.getOrDefault("record", ""));
    }

    /** Loads the settings record without initializing it. */
    public Class<? extends Record> load(ClassLoader loader) throws ClassNotFoundException {
        return Class.forName(recordName, false, loader).asSubclass(Record.class);
    }
}
