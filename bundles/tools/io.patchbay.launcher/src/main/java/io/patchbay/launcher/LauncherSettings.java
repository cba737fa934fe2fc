package io.patchbay.launcher;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;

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
 */
@Description("The launcher. This file is read only at startup.")
record LauncherSettings(
        @Setting(key = "drain.timeout", byDefault = "15s", max = "1h")
                @Description(
                        "Time allowed at shutdown for finishing calls, publishing testaments and"
                                + " copying stored data to other nodes. What is left is logged. Inbound"
                                + " bridge mappings stop first and may use up to half of this time.")
                Duration drainTimeout,
        @Setting(key = "watch.interval", byDefault = "500ms", min = "50ms", max = "1m")
                @Description("Polling interval for changes in `etc/` and `deploy/`.")
                Duration watchInterval,
        @Setting(key = "port.offset", byDefault = "0", max = "60000")
                @Description(
                        "Offset added to all configured ports, for running several routers"
                                + " on one host.")
                int portOffset,
        @Setting(key = "org.osgi.framework.*")
                @Description("Launching properties of the OSGi framework.")
                Map<String, String> osgi,
        @Setting(key = "felix.*") @Description("Properties of Apache Felix.")
                Map<String, String> felix) {

    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\[env:([A-Za-z_][A-Za-z0-9_]*)(?:;default=([^\\]]*))?]");

    /**
     * @param environment returns the value of an environment variable, or {@code null} if it is not
     *     set
     */
    static LauncherSettings read(Path file, UnaryOperator<@Nullable String> environment) {
        var values = new HashMap<>(ComponentConfig.load(file));
        values.replaceAll((key, value) -> expand(value, environment));
        return SettingsBinder.bind(LauncherSettings.class, file.toString(), values, Path.of(""));
    }

    /** Returns the properties that are passed to the framework. */
    Map<String, String> framework() {
        var properties = new HashMap<String, String>();
        osgi.forEach((key, value) -> properties.put("org.osgi.framework." + key, value));
        felix.forEach((key, value) -> properties.put("felix." + key, value));
        return properties;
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
