package io.patchbay.itests.docs;

import static io.patchbay.itests.docs.ReferenceEntry.code;
import static io.patchbay.itests.docs.ReferenceEntry.codeList;
import static io.patchbay.itests.docs.ReferenceEntry.row;
import static io.patchbay.itests.docs.ReferenceEntry.tableHeader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Generates the configuration reference from the components' {@code Config} annotation types, the
 * feature files and the files in {@code etc/}. The ID of a setting is its component's class name.
 */
final class ConfigurationReference {
    private static final Path ETC = Path.of("../distribution/src/main/etc");
    private static final Pattern VARIABLE =
            Pattern.compile("(?m)^([\\w.]+) = \\$\\[env:(\\w+);default=(.*)]$");

    private ConfigurationReference() {}

    static List<ReferenceEntry> entries() throws Exception {
        var entries = new ArrayList<>(settings());
        entries.addAll(features());
        entries.addAll(variables());
        for (String name : List.of("patchbay.properties", "logging.properties")) {
            String content = Files.readString(ETC.resolve(name));
            entries.add(new ReferenceEntry(name, "", "```properties\n" + content + "```\n"));
        }
        return entries;
    }

    private static List<ReferenceEntry> settings() throws Exception {
        var rows = new LinkedHashMap<String, List<String>>();
        for (CompilationUnitTree source : BundleSources.parse("@interface Config\\b")) {
            var component = (ClassTree) source.getTypeDecls().getFirst();
            String name = component.getSimpleName().toString();
            rows.put(
                    name,
                    rows(
                            component,
                            Class.forName(source.getPackageName() + "." + name + "$Config")));
        }
        var common = new ArrayList<>(rows.get("HttpListener"));
        common.retainAll(rows.get("RawSocketTransport"));
        rows.get("HttpListener").removeAll(common);
        rows.get("RawSocketTransport").removeAll(common);
        rows.put("listeners", common);

        String header = tableHeader("Key", "Default", "Description");
        return rows.entrySet().stream()
                .map(
                        table ->
                                new ReferenceEntry(
                                        table.getKey(), header, String.join("", table.getValue())))
                .toList();
    }

    private static List<String> rows(ClassTree component, Class<?> definition)
            throws NoSuchMethodException {
        var rows = new ArrayList<String>();
        for (Tree member : component.getMembers()) {
            if (member instanceof ClassTree type && type.getSimpleName().contentEquals("Config")) {
                for (Tree element : type.getMembers()) {
                    var setting = (MethodTree) element;
                    String name = setting.getName().toString();
                    String key = name.replace("$", "").replace('_', '.');
                    Object value = definition.getMethod(name).getDefaultValue();
                    rows.add(row(code(key), code(withUnit(key, value)), description(setting)));
                }
            }
        }
        return rows;
    }

    private static String description(MethodTree setting) {
        return setting.getModifiers().getAnnotations().stream()
                .flatMap(annotation -> annotation.getArguments().stream())
                .map(AssignmentTree.class::cast)
                .filter(argument -> argument.getVariable().toString().equals("description"))
                .map(argument -> (String) ((LiteralTree) argument.getExpression()).getValue())
                .findFirst()
                .orElseThrow(() -> new AssertionError(setting.getName() + " has no description"));
    }

    /** Writes a size or duration in the largest unit that divides it. */
    private static String withUnit(String key, Object value) {
        Map<Long, String> units =
                switch (key.substring(key.lastIndexOf('.') + 1)) {
                    case "bytes" -> Map.of(1L << 10, "KiB", 1L << 20, "MiB");
                    case "ms" -> Map.of(1L, "ms", 1000L, "s");
                    case "s" -> Map.of(1L, "s", 86_400L, "d");
                    default -> Map.of();
                };
        long number = value instanceof Number amount ? amount.longValue() : 0;
        return units.keySet().stream()
                .filter(unit -> number > 0 && number % unit == 0)
                .max(Long::compare)
                .map(unit -> number / unit + units.get(unit))
                .orElse(value.toString());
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
