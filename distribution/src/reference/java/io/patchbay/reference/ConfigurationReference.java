package io.patchbay.reference;

import static io.patchbay.reference.ReferenceEntry.code;
import static io.patchbay.reference.ReferenceEntry.codeList;
import static io.patchbay.reference.ReferenceEntry.row;
import static io.patchbay.reference.ReferenceEntry.tableHeader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;

import io.patchbay.api.config.SettingKey;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.launcher.InstanceConfiguration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Generates the configuration reference from the settings records, the feature files and the files
 * in {@code etc/}. The ID of a setting is its PID, or the name of the launcher's file.
 */
public final class ConfigurationReference {
    private static final Path ETC = Path.of("../distribution/src/main/etc");
    private static final Pattern VARIABLE =
            Pattern.compile("(?m)^([\\w.]+) = \\$\\[env:(\\w+);default=(.*)]$");

    /** The records of the connectors, relative to the bridge's package, which are also the IDs. */
    private static final List<String> CONNECTOR_RECORDS =
            List.of(
                    "webhook.WebhookSettings",
                    "webhook.WebhookSettings$SinkOptions",
                    "kafka.KafkaLinkSettings",
                    "kafka.SinkOptions",
                    "kafka.SourceOptions",
                    "mqtt.MqttLinkSettings",
                    "mqtt.SinkOptions",
                    "mqtt.SourceOptions");

    private ConfigurationReference() {}

    static List<ReferenceEntry> entries() throws Exception {
        var entries = new ArrayList<>(settings());
        entries.addAll(features());
        entries.addAll(variables());
        return entries;
    }

    /** Returns all settings records by PID, or by the name of the launcher's file. */
    public static Map<String, Class<?>> records() throws Exception {
        var records = new TreeMap<String, Class<?>>(InstanceConfiguration.FILES);
        for (CompilationUnitTree source : BundleSources.parse("(?m)^@SettingsFile")) {
            var record = (ClassTree) source.getTypeDecls().getFirst();
            Class<?> type = Class.forName(source.getPackageName() + "." + record.getSimpleName());
            records.put(type.getAnnotation(SettingsFile.class).pid(), type);
        }
        return records;
    }

    private static List<ReferenceEntry> settings() throws Exception {
        var rows = new TreeMap<String, List<String>>();
        records().forEach((id, type) -> rows.put(id, rows(type)));
        List<String> http = rows.get("io.patchbay.http");
        List<String> rawSocket = rows.get("io.patchbay.transport.rawsocket");
        var common = new ArrayList<>(http);
        common.retainAll(rawSocket);
        http.removeAll(common);
        rawSocket.removeAll(common);
        rows.put("listeners", common);
        for (String name : CONNECTOR_RECORDS) {
            // Not initialized, because the client libraries are not on the class path.
            ClassLoader loader = ConfigurationReference.class.getClassLoader();
            List<String> table = rows(Class.forName("io.patchbay.bridge." + name, false, loader));
            table.removeAll(rows(ConnectionSettings.class));
            rows.put(name, table);
        }

        String header = tableHeader("Key", "Default", "Description");
        var entries = new ArrayList<ReferenceEntry>();
        rows.forEach(
                (id, table) -> entries.add(new ReferenceEntry(id, header, String.join("", table))));
        return entries;
    }

    private static List<String> rows(Class<?> type) {
        var rows = new ArrayList<String>();
        for (SettingKey key : SettingsBinder.keys(type)) {
            List<String> choices = List.of(key.setting().choices());
            String values = choices.isEmpty() ? "" : " One of " + codeList(choices) + ".";
            rows.add(
                    row(
                            code(key.setting().key()),
                            code(key.setting().byDefault()),
                            key.description() + values));
        }
        return rows;
    }

    /** Returns the features that {@code features.properties} lists, in its order. */
    private static List<ReferenceEntry> features() throws IOException {
        String header = tableHeader("Feature", "Default", "Requires", "Description");
        var entries = new ArrayList<ReferenceEntry>();
        var json = new ObjectMapper();
        for (MatchResult line :
                matches(
                        Pattern.compile("(?m)^#(?!defaults )(\\S+) = "),
                        ETC.resolve("features.properties"))) {
            JsonNode feature =
                    json.readTree(Path.of("../features", line.group(1) + ".json").toFile());
            var requires = new ArrayList<String>();
            feature.path("requires").forEach(name -> requires.add(name.asText()));
            String row =
                    row(
                            code(line.group(1)),
                            code(feature.path("default").asBoolean()),
                            codeList(requires),
                            feature.get("description").asText() + ".");
            entries.add(new ReferenceEntry("features", header, row));
        }
        return entries;
    }

    private static List<ReferenceEntry> variables() throws IOException {
        String header = tableHeader("Variable", "Default", "Key", "File");
        var entries = new ArrayList<ReferenceEntry>();
        try (Stream<Path> files = Files.list(ETC)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                for (MatchResult line : matches(VARIABLE, file)) {
                    String row =
                            row(
                                    code(line.group(2)),
                                    code(line.group(3)),
                                    code(line.group(1)),
                                    code(file.getFileName()));
                    entries.add(new ReferenceEntry("variables", header, row));
                }
            }
        }
        return entries;
    }

    private static List<MatchResult> matches(Pattern pattern, Path file) throws IOException {
        return pattern.matcher(Files.readString(file)).results().toList();
    }
}
