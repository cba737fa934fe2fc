package io.patchbay.cli.instance;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Table;
import io.patchbay.cli.connection.LocalInstance;
import io.patchbay.support.spec.SecretReferences;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The {@code config} commands. */
public final class ConfigCommands {
    private static final Option FILTER =
            Option.parameter(
                            "FILTER",
                            "Print only the settings whose file or key has a word that starts with this text.")
                    .optional();
    private static final Option CHANGED =
            Option.flag("--changed", "Omit the settings that are not set in a file.");

    private ConfigCommands() {}

    public static Command config() {
        return Command.group(
                "config",
                "Validate and print the configuration in etc/, and confirm its edits.",
                Command.of(
                                "check",
                                "Validate all files in etc/ with the parsers of the enabled components.")
                        .details(
                                "Exits with 1 if there is an error. Warnings concern what only a running router can decide.")
                        .options(LocalInstance.NODE, Option.JSON)
                        .runs(
                                invocation ->
                                        Finding.report(
                                                invocation, configuration(invocation).check())),
                Command.of("show", "Print the effective value and the origin of every setting.")
                        .details(
                                "The origin is the default, the file, or a variable of this command's environment. Secrets are redacted.")
                        .example("port", "--changed")
                        .options(FILTER, CHANGED, LocalInstance.NODE, Option.JSON)
                        .runs(ConfigCommands::show));
    }

    private static OfflineConfiguration configuration(Invocation invocation) {
        return new OfflineConfiguration(invocation.environment(), LocalInstance.of(invocation));
    }

    private static void show(Invocation invocation) throws IOException {
        Pattern filter = Pattern.compile("\\b" + Pattern.quote(invocation.find(FILTER).orElse("")));
        var rows = new ArrayList<Object>();
        for (OfflineConfiguration.Component component : configuration(invocation).components()) {
            for (var entry : component.settings().entrySet()) {
                String key = entry.getKey();
                String source = entry.getValue().source();
                boolean isDefault = source.equals("default");
                if (filter.matcher(component.name() + " " + key).find()
                        && !(isDefault && invocation.has(CHANGED))) {
                    var row =
                            new TreeMap<>(
                                    Map.of("file", component.name(), "key", key, "origin", source));
                    String value = entry.getValue().value();
                    row.put("value", isDefault ? value : redact(component.pid(), key, value));
                    rows.add(row);
                }
            }
        }
        Table.of("file", "key", "origin", "value").print(invocation, rows);
    }

    /**
     * Redacts credentials, keys and request headers, but not file names, limits or switches such as
     * {@code auth-password = true}.
     */
    private static String redact(String pid, String key, String value) {
        if (key.matches(".*\\.(file|max|threads|ttl|lifetime|timeout)")
                || value.matches("true|false|")) {
            return value;
        }
        // The headers of a listener are public response headers.
        String secretKeys = pid.equals("io.patchbay.http") ? "" : "(?i).*(key|headers?)(\\..*)?";
        return String.valueOf(
                SecretReferences.redact(Map.of(key, value), name -> name.matches(secretKeys))
                        .get(key));
    }
}
