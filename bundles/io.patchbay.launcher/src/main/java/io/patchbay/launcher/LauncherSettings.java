package io.patchbay.launcher;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings in {@code etc/patchbay.properties}, which are needed before the framework exists.
 * Defaults apply if the file is missing.
 *
 * @param portOffset the offset added to all configured ports
 * @param framework properties passed to the framework unchanged
 */
record LauncherSettings(
        List<String> features,
        Duration drainTimeout,
        Duration watchInterval,
        int portOffset,
        Map<String, String> framework) {

    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\[env:([A-Za-z_][A-Za-z0-9_]*)(?:;default=([^\\]]*))?]");

    /**
     * @param environment returns the value of an environment variable, or {@code null} if it is not
     *     set
     */
    static LauncherSettings read(Path file, UnaryOperator<@Nullable String> environment) {
        var values = new PropertyReader(file, new HashMap<>());
        load(file).forEach((key, value) -> values.put(key, value, environment));
        var settings =
                new LauncherSettings(
                        values.getNames("features", "kernel,netty,core"),
                        Duration.ofSeconds(values.getLong("drain.timeout.s", 15, 0, 3600)),
                        Duration.ofMillis(values.getLong("watch.interval.ms", 500, 50, 60_000)),
                        (int) values.getLong("port.offset", 0, 0, 60_000),
                        values.framework());
        values.rejectUnknownKeys();
        return settings;
    }

    private static Map<String, String> load(Path file) {
        var properties = new Properties();
        if (Files.exists(file)) {
            try (Reader reader = Files.newBufferedReader(file)) {
                properties.load(reader);
            } catch (IOException | IllegalArgumentException e) {
                throw new StartupException("%s: cannot be read: %s".formatted(file, e), e);
            }
        }
        var map = new HashMap<String, String>();
        properties.stringPropertyNames().forEach(k -> map.put(k, properties.getProperty(k)));
        return map;
    }

    /** Consumes properties one by one, so that unknown keys remain at the end. */
    private record PropertyReader(Path file, Map<String, String> remaining) {

        void put(String key, String value, UnaryOperator<@Nullable String> environment) {
            Matcher variable = VARIABLE.matcher(value.strip());
            remaining.put(
                    key,
                    variable.replaceAll(
                            m -> Matcher.quoteReplacement(expand(key, m, environment))));
        }

        private String expand(
                String key,
                java.util.regex.MatchResult variable,
                UnaryOperator<@Nullable String> environment) {
            String value = environment.apply(variable.group(1));
            if (value == null) {
                value = variable.group(2);
            }
            if (value == null) {
                throw StartupException.invalid(
                        file, key, variable.group(), "the variable to be set or to have a default");
            }
            return value;
        }

        List<String> getNames(String key, String fallback) {
            String value = take(key, fallback);
            List<String> names = Stream.of(value.split(",")).map(String::strip).toList();
            if (!names.stream().allMatch(name -> name.matches("[A-Za-z0-9_.-]+"))) {
                throw StartupException.invalid(file, key, value, "names separated by commas");
            }
            return names;
        }

        long getLong(String key, long fallback, long min, long max) {
            String value = take(key, Long.toString(fallback));
            try {
                long number = Long.parseLong(value);
                if (number >= min && number <= max) {
                    return number;
                }
            } catch (NumberFormatException e) {
                // Reported below, like a value that is out of range.
            }
            throw StartupException.invalid(
                    file, key, value, "an integer from %d to %d".formatted(min, max));
        }

        Map<String, String> framework() {
            var properties = new HashMap<>(remaining);
            properties.keySet().removeIf(key -> !isFrameworkKey(key));
            remaining.keySet().removeAll(properties.keySet());
            return Map.copyOf(properties);
        }

        void rejectUnknownKeys() {
            remaining.forEach(
                    (key, value) -> {
                        throw StartupException.invalid(
                                file,
                                key,
                                value,
                                "one of the keys features, drain.timeout.s, watch.interval.ms,"
                                        + " port.offset, or org.osgi.framework.* and felix.*");
                    });
        }

        private static boolean isFrameworkKey(String key) {
            return key.startsWith("org.osgi.framework.") || key.startsWith("felix.");
        }

        private String take(String key, String fallback) {
            String value = remaining.remove(key);
            return value == null ? fallback : value;
        }
    }
}
