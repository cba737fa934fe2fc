package io.patchbay.cli.admin;

import io.patchbay.cli.command.Values;
import io.patchbay.json.JsonValues;
import io.patchbay.support.http.PercentEncoding;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Applies the values of {@code --set} to a document, without changing those of text fields. */
final class Assignments {
    /** The fields of realms, users, groups, links and mappings that take arbitrary text. */
    private static final Pattern TEXT_FIELD =
            Pattern.compile(
                    "name|username|password|description|link|(\\w+_)?uri"
                            + "|(match|action)\\.(realm|topic|procedure|authid)|(action\\.)?headers\\..+");

    /** The fields with application data, in which the router does not convert between types. */
    private static final Pattern DATA_FIELD =
            Pattern.compile("(meta|info|action\\.(value|args|kwargs|reply\\.value))(\\..+)?");

    /** The start of a JSON string, array or object. Two braces start an expression. */
    private static final Pattern JSON_START = Pattern.compile("\\s*([\"\\[]|\\{(?!\\{))");

    private final AdminClient client;
    private final Map<String, @Nullable Object> document;

    Assignments(AdminClient client, Map<String, @Nullable Object> document) {
        this.client = client;
        this.document = document;
    }

    /** Applies arguments of the form {@code KEY=VALUE}. The value {@code null} clears any field. */
    void apply(List<String> pairs) throws IOException {
        for (var pair : Values.splitPairs(pairs).entrySet()) {
            Values.put(document, pair.getKey(), convert(pair.getKey(), pair.getValue()));
        }
    }

    private @Nullable Object convert(String key, String text) throws IOException {
        if (text.equals("null") || DATA_FIELD.matcher(key).matches()) {
            return Values.parse(text);
        }
        if (TEXT_FIELD.matcher(key).matches()) {
            return text;
        }
        if (JSON_START.matcher(text).lookingAt()) {
            return isConnectorText(key) ? text : Values.parse(text);
        }
        // The router converts between scalars and text, so this is right for a setting of any type,
        // even if its connector is not installed yet.
        Object scalar = Values.parse(text);
        return String.valueOf(scalar).equals(text) ? scalar : text;
    }

    /** Asks the router whether the connector of a link or mapping declares the key as text. */
    private boolean isConnectorText(String key) throws IOException {
        if (document.get("connector") instanceof String connector) {
            return declaresText(connector, "link", key);
        }
        String option = key.replaceFirst("^(from|action\\.options)\\.", "");
        if (!option.equals(key) && document.get("link") instanceof String name) {
            Object link = client.get("/bridge_links/" + PercentEncoding.encode(name));
            return declaresText(
                    Values.text(link, "connector"),
                    key.startsWith("from.") ? "inbound" : "outbound",
                    option);
        }
        return false;
    }

    private boolean declaresText(String connector, String section, String key) throws IOException {
        return JsonValues.asArray(client.get("/bridge_connectors")).stream()
                .filter(entry -> Values.text(entry, "name").equals(connector))
                .flatMap(entry -> JsonValues.asArray(JsonValues.get(entry, section)).stream())
                .filter(setting -> Values.text(setting, "key").equals(key))
                .anyMatch(setting -> Values.text(setting, "type").equals("string"));
    }
}
