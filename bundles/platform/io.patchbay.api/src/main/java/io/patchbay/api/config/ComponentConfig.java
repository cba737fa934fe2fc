package io.patchbay.api.config;

import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the files and the properties of Declarative Services components, which {@link
 * SettingsBinder} binds to records. May block on file I/O.
 */
public final class ComponentConfig {
    /** The property that holds the {@code file:} URI of a component's configuration file. */
    public static final String FILE = "patchbay.config.file";

    private static final String SERVICE_PID = "service.pid";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]*)}");
    private static final Pattern COMMENT = Pattern.compile("\\s*[#!]");
    private static final Pattern CONFLICT_MARKER = Pattern.compile("(?m)^([<=>|])\\1{6}");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\[env:(\\w+)");

    /** Properties that are set by the framework or in a component description. */
    private static final Pattern FRAMEWORK_KEY =
            Pattern.compile("(service|component|felix|osgi)\\..+|[^.]+\\.target");

    private ComponentConfig() {}

    /**
     * Returns a reader in which every declared key has its configured or default value.
     *
     * @param pid the source name for error messages, if the properties contain no file name or PID
     * @param prefixes the prefixes of further keys, which the caller validates
     * @throws ConfigException if a key is unknown, or refers to an unset variable
     */
    static ConfigReader read(
            String pid, Map<String, ?> defaults, Map<String, ?> properties, String... prefixes) {
        Set<String> keysInFile = keysInFile(properties);
        var values = new TreeMap<String, String>();
        defaults.forEach((key, value) -> values.put(key, text(value)));
        properties.forEach((key, value) -> values.put(key, text(value)));
        var known = new HashSet<>(defaults.keySet());
        for (String prefix : prefixes) {
            known.add(prefix + "*");
            values.keySet().stream().filter(key -> key.startsWith(prefix)).forEach(known::add);
        }
        values.keySet()
                .removeIf(key -> !known.contains(key) && FRAMEWORK_KEY.matcher(key).matches());
        // The component description also sets service properties, such as wamp.auth.method.
        values.keySet()
                .removeIf(key -> key.matches("(patchbay|wamp)\\..+") && !keysInFile.contains(key));
        var reader = new ConfigReader(source(pid, properties), "", values, true);
        reader.rejectUnknownKeys(known);
        for (var entry : values.entrySet()) {
            Matcher variable = VARIABLE.matcher(entry.getValue());
            if (variable.find()) {
                throw reader.get(entry.getKey())
                        .error("refers to the unset environment variable " + variable.group(1));
            }
        }
        return reader;
    }

    private static Set<String> keysInFile(Map<String, ?> properties) {
        try {
            return properties.get(FILE) instanceof String file && file.matches("file:/.*\\.cfg")
                    ? load(new File(URI.create(file)).toPath()).keySet()
                    : Set.of();
        } catch (ConfigException e) {
            return Set.of(); // the file was rejected, and the properties are those of an earlier
            // version
        }
    }

    /**
     * Like {@link #load}, for a {@code .cfg} file. Also rejects a <code>${NAME}</code> placeholder
     * that does not name a system property, and keys that differ only in case, which Configuration
     * Admin cannot store.
     */
    public static Map<String, String> loadCfg(Path file) {
        Map<String, String> values = load(file);
        var keys = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (var entry : values.entrySet()) {
            if (!keys.add(entry.getKey())) {
                throw new ConfigException(
                        "%s: the keys %s and %s differ only in case"
                                .formatted(file, keys.floor(entry.getKey()), entry.getKey()));
            }
            Matcher placeholder = PLACEHOLDER.matcher(entry.getValue());
            while (placeholder.find()) {
                String name = placeholder.group(1);
                if (name.isEmpty() || System.getProperty(name) == null) {
                    // Other text is not printed because it may be part of a secret.
                    String shown = name.matches("[A-Z][A-Z0-9_]*") ? name : "NAME";
                    throw new ConfigException(
                            "%s: %s contains the unsupported placeholder ${%s}; use $[env:%s] for an environment variable"
                                    .formatted(file, entry.getKey(), shown, shown));
                }
            }
        }
        return values;
    }

    /**
     * Reads a properties file. The launcher, the running router and the command line all use this
     * method, so they accept the same files. A missing file has no keys, but a broken symbolic link
     * is an error.
     *
     * @throws ConfigException with the file and the line, if the file cannot be read or parsed, or
     *     sets a key more than once
     */
    public static Map<String, String> load(Path file) {
        var values = new TreeMap<String, String>();
        List<String> lines = readLines(file);
        for (int start = 0, end; start < lines.size(); start = end) {
            end = start + 1;
            if (COMMENT.matcher(lines.get(start)).lookingAt()) {
                continue;
            }
            while (end < lines.size() && isContinued(lines.get(end - 1))) {
                end++;
            }
            try {
                parseEntry(String.join("\n", lines.subList(start, end)), values);
            } catch (IOException | IllegalArgumentException e) {
                throw new ConfigException(file + ": line " + (start + 1) + ": " + e.getMessage());
            }
        }
        return values;
    }

    private static List<String> readLines(Path file) {
        if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
            return List.of();
        }
        try {
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            return text.replaceFirst("^\uFEFF", "").lines().toList();
        } catch (IOException e) {
            boolean isBrokenLink = e instanceof NoSuchFileException && Files.isSymbolicLink(file);
            throw new ConfigException(
                    file + ": cannot be read: " + (isBrokenLink ? "broken symbolic link" : e));
        }
    }

    /** Returns whether a line ends with a backslash that is not itself escaped. */
    private static boolean isContinued(String line) {
        int length = line.length();
        while (length > 0 && line.charAt(length - 1) == '\\') {
            length--;
        }
        return (line.length() - length) % 2 == 1;
    }

    /** The errors omit the text of the entry, which may be a secret. */
    private static void parseEntry(String entry, Map<String, String> values) throws IOException {
        if (CONFLICT_MARKER.matcher(entry).find()) {
            throw new IllegalArgumentException("unresolved merge conflict, expected key = value");
        }
        var parsed = new Properties();
        parsed.load(new StringReader(entry));
        for (String key : parsed.stringPropertyNames()) {
            if (key.isEmpty()) {
                throw new IllegalArgumentException("missing key, expected key = value");
            }
            if (values.put(key, parsed.getProperty(key)) != null) {
                throw new IllegalArgumentException(key + " is set more than once");
            }
        }
    }

    /**
     * Returns the instance name of a factory component: {@code public} for the file {@code
     * <pid>-public.cfg}, or {@code default} if there is no configuration.
     */
    public static String instanceName(String pid, Map<String, ?> properties) {
        String base = source(pid, properties).replaceFirst("\\.(cfg|config)$", "");
        return base.length() > pid.length() + 1 && base.startsWith(pid)
                ? base.substring(pid.length() + 1)
                : "default";
    }

    private static String text(Object value) {
        return value instanceof Object[] items
                ? String.join(",", Arrays.stream(items).map(String::valueOf).toList())
                : value.toString().strip();
    }

    /** Returns the name of the component's file, or its PID if it has none. */
    public static String source(String pid, Map<String, ?> properties) {
        if (properties.get(FILE) instanceof String file) {
            return file.substring(file.lastIndexOf('/') + 1);
        }
        return properties.get(SERVICE_PID) instanceof String configured ? configured : pid;
    }
}
