package io.patchbay.migration;

import io.patchbay.api.config.ConfigException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A {@code bondy.conf} file or template, which tracks the keys that have been read. */
final class BondyConf {
    private static final Pattern SETTING = Pattern.compile("([\\w.\\\\-]+)\\s*=\\s*(.*)");
    private static final Pattern ETC_DIRECTORY =
            Pattern.compile(
                    "\\$\\(platform_etc_dir\\)|\\{\\{\\s*platform_etc_dir\\s*}}|\\$\\{BONDY_ETC_DIR}");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");
    private static final Pattern QUANTITY = Pattern.compile("(\\d{1,12})([a-z]*)");
    private static final Map<String, Long> MILLIS =
            Map.of(
                    "ms",
                    1L,
                    "s",
                    1000L,
                    "m",
                    60_000L,
                    "h",
                    3_600_000L,
                    "d",
                    86_400_000L,
                    "w",
                    604_800_000L,
                    "f",
                    1_209_600_000L);
    private static final Map<String, Long> BYTES =
            Map.of("", 1L, "kb", 1L << 10, "mb", 1L << 20, "gb", 1L << 30);

    private final Path file;
    private final Path directory;
    private final Map<String, String> environment;
    private final Map<String, String> values = new LinkedHashMap<>();
    private final Set<String> readKeys = new HashSet<>();

    BondyConf(Path file, Map<String, String> environment, ImportResult result) throws IOException {
        this.file = file;
        this.directory = file.toAbsolutePath().resolveSibling("");
        this.environment = environment;
        int number = 0;
        for (String text : Files.readAllLines(file)) {
            number++;
            String line = text.replaceFirst("#.*", "").strip();
            Matcher setting = SETTING.matcher(line);
            if (setting.matches()) {
                values.put(setting.group(1), setting.group(2)); // the last one wins
            } else if (line.startsWith("include ")) {
                throw new ConfigException(
                        "%s, line %d: includes are not supported; insert the included settings"
                                .formatted(file, number));
            } else if (!line.isEmpty()) {
                result.report(
                        "line " + number,
                        "This line is not of the form key = value and was ignored. Correct it if it is a setting.");
            }
        }
    }

    List<String> unreadKeys() {
        return values.keySet().stream().filter(key -> !readKeys.contains(key)).toList();
    }

    /** Marks the keys with a prefix as read. */
    void ignore(String prefix) {
        values.keySet().stream().filter(key -> key.startsWith(prefix)).forEach(readKeys::add);
    }

    /** Returns a value, with its variables rewritten for the router to resolve at run time. */
    String deferred(String key) {
        return VARIABLE.matcher(raw(key)).replaceAll("\\$[env:$1]");
    }

    /** Returns a value with its variables resolved. An unset variable is an error. */
    Optional<String> find(String key) {
        return Optional.of(substitute(key, raw(key))).filter(text -> !text.isEmpty());
    }

    /** Resolves the variables in a text that belongs to a key. An unset variable is an error. */
    String substitute(String key, String text) {
        return VARIABLE.matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(variable(key, match.group(1))));
    }

    private String variable(String key, String name) {
        return Optional.ofNullable(environment.get(name))
                .orElseThrow(() -> invalid(key, "the environment variable " + name + " to be set"));
    }

    private String raw(String key) {
        readKeys.add(key);
        return ETC_DIRECTORY
                .matcher(values.getOrDefault(key, ""))
                .replaceAll(Matcher.quoteReplacement(directory.toString()));
    }

    boolean isOn(String key, boolean defaultValue) {
        return switch (find(key).orElse(Boolean.toString(defaultValue))) {
            case "on", "true" -> true;
            case "off", "false" -> false;
            default -> throw invalid(key, "on or off");
        };
    }

    Optional<Long> millis(String key) {
        return find(key)
                .map(
                        text ->
                                text.equals("0")
                                        ? 0
                                        : quantity(key, text, MILLIS, "a duration like 30s"));
    }

    Optional<Long> bytes(String key) {
        return find(key)
                .filter(text -> !text.equals("infinity"))
                .map(text -> quantity(key, text, BYTES, "a size like 4MB"));
    }

    private long quantity(String key, String text, Map<String, Long> units, String expected) {
        Matcher part = QUANTITY.matcher(text.toLowerCase(Locale.ROOT));
        long total = 0;
        for (int start = 0; start < text.length(); start = part.end()) {
            Long unit =
                    part.region(start, text.length()).lookingAt() ? units.get(part.group(2)) : null;
            if (unit == null) {
                throw invalid(key, expected);
            }
            total += Long.parseLong(part.group(1)) * unit;
        }
        return total;
    }

    /**
     * Resolves a path against Bondy's installation directory, the parent of {@code etc}. If nothing
     * is there, prefers a file of that name next to {@code bondy.conf}, as in a container's volume.
     */
    Optional<Path> path(String key) {
        return find(key).map(this::resolve);
    }

    private Path resolve(String name) {
        Path path = directory.resolve("..").resolve(name).normalize();
        Path sibling = directory.resolve(name.substring(name.lastIndexOf('/') + 1));
        boolean hasSibling = Files.isRegularFile(sibling) || Files.isRegularFile(template(sibling));
        return hasSibling && !Files.exists(path) ? sibling : path;
    }

    /** Returns the template from which Bondy's container generates a file. */
    static Path template(Path file) {
        return Path.of(file + ".template");
    }

    Path path(String key, String defaultName) {
        return path(key).orElse(directory.resolve(defaultName));
    }

    ConfigException invalid(String key, String expected) {
        return new ConfigException("%s: %s: expected %s".formatted(file, key, expected));
    }
}
