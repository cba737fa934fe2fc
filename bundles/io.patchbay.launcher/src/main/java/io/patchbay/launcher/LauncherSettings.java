package io.patchbay.launcher;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigReader;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings in {@code etc/patchbay.properties}, which are needed before the framework exists.
 * Defaults apply if the file is missing.
 *
 * @param portOffset the offset added to all configured ports
 * @param framework properties passed to the framework unchanged
 */
record LauncherSettings(
        Duration drainTimeout,
        Duration watchInterval,
        int portOffset,
        Map<String, String> framework) {

    static final Map<String, Object> DEFAULTS =
            Map.of("drain.timeout.s", 15, "watch.interval.ms", 500, "port.offset", 0);
    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\[env:([A-Za-z_][A-Za-z0-9_]*)(?:;default=([^\\]]*))?]");

    /**
     * @param environment returns the value of an environment variable, or {@code null} if it is not
     *     set
     */
    static LauncherSettings read(Path file, UnaryOperator<@Nullable String> environment) {
        var values = new HashMap<>(ComponentConfig.load(file));
        values.replaceAll((key, value) -> expand(value, environment));
        ConfigReader settings =
                ComponentConfig.read(file.toString(), DEFAULTS, values, "org.osgi.framework.");
        values.keySet().removeAll(DEFAULTS.keySet());
        return new LauncherSettings(
                Duration.ofSeconds(settings.getLong("drain.timeout.s", 0, 3600)),
                Duration.ofMillis(settings.getLong("watch.interval.ms", 50, 60_000)),
                settings.getInt("port.offset", 0, 60_000),
                Map.copyOf(values));
    }

    static String expand(String value, UnaryOperator<@Nullable String> environment) {
        return VARIABLE.matcher(value.strip())
                .replaceAll(variable -> expand(variable, environment));
    }

    /** Leaves an unset variable without a default in place, to be rejected by the reader. */
    private static String expand(
            MatchResult variable, UnaryOperator<@Nullable String> environment) {
        String value = environment.apply(variable.group(1));
        return Matcher.quoteReplacement(
                value != null
                        ? value
                        : Objects.requireNonNullElse(variable.group(2), variable.group()));
    }
}
