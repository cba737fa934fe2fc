package io.patchbay.migration;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.Json;
import io.patchbay.support.disk.PrivateFiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The files that an import produces and the report on what it could not translate. */
final class ImportResult {
    static final String REPORT_FILE = "import-report.txt";

    /** Files that are copied from the installation unless the import produces them. */
    private static final List<String> SHIPPED_FILES =
            List.of(
                    "etc/patchbay.properties",
                    "etc/logging.properties",
                    "etc/io.patchbay.cluster.cfg",
                    "etc/io.patchbay.http-admin.cfg");

    /** The contents of {@code etc/realms.json}. */
    final List<Map<String, Object>> realms = new ArrayList<>();

    /** Other files, by path relative to the instance directory. */
    final Map<String, String> files = new TreeMap<>();

    private final Map<String, Map<String, Object>> settings = new TreeMap<>();
    private final Map<String, Set<String>> locationsByAdvice = new LinkedHashMap<>();

    /** Returns the mutable settings in {@code etc/io.patchbay.<component>.cfg}. */
    Map<String, Object> settings(String component) {
        return properties("etc/io.patchbay." + component + ".cfg");
    }

    void feature(String name, boolean isEnabled) {
        properties("etc/features.properties").put(name, isEnabled);
    }

    private Map<String, Object> properties(String file) {
        return settings.computeIfAbsent(file, key -> new LinkedHashMap<>());
    }

    /** Reports a part of the input that was not translated, or not exactly. */
    void report(String location, String advice) {
        locationsByAdvice.computeIfAbsent(advice, key -> new LinkedHashSet<>()).add(location);
    }

    /** Reports a value, whose fields then no longer count as unread. */
    void report(ConfigReader value, String advice) {
        if (value.value() instanceof Map) {
            value.asMap();
        }
        report(value.path(), advice);
    }

    String report() {
        if (locationsByAdvice.isEmpty()) {
            return "All settings were translated.\n";
        }
        var text = new StringBuilder("Not translated, or translated with differences:\n");
        locationsByAdvice.forEach(
                (advice, locations) -> {
                    text.append("\n* ").append(advice).append('\n');
                    locations.forEach(
                            location -> text.append("    ").append(location).append('\n'));
                });
        return text.toString();
    }

    /** Creates the instance directory, readable only by its owner. Never overwrites a file. */
    void write(Path directory, Path home) throws IOException {
        String[] existing = directory.toFile().list();
        if (existing != null && existing.length > 0) {
            throw new ConfigException(
                    directory + " is not empty; choose another directory with --output");
        }
        var contents = new TreeMap<>(files);
        for (String name : SHIPPED_FILES) {
            if (Files.exists(home.resolve(name))) {
                contents.put(name, Files.readString(home.resolve(name)));
            }
        }
        settings.forEach((name, values) -> contents.put(name, toProperties(values)));
        contents.put("etc/realms.json", Json.indented(realms) + "\n");
        contents.put(REPORT_FILE, report());
        PrivateFiles.createDirectories(directory);
        Files.createDirectories(directory.resolve("etc"));
        Files.createDirectories(directory.resolve("deploy"));
        for (var file : contents.entrySet()) {
            PrivateFiles.writeAtomically(
                    directory.resolve(file.getKey()),
                    file.getValue().getBytes(StandardCharsets.UTF_8));
        }
    }

    private static String toProperties(Map<String, Object> values) {
        var text = new StringBuilder();
        for (var entry : values.entrySet()) {
            text.append(entry.getKey()).append(" = ");
            for (char c : entry.getValue().toString().toCharArray()) {
                boolean isPlain = c >= ' ' && c <= '~' && c != '\\';
                text.append(isPlain ? String.valueOf(c) : "\\u%04x".formatted((int) c));
            }
            text.append('\n');
        }
        return text.toString();
    }
}
