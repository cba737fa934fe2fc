package io.patchbay.bridge;

import io.patchbay.bridge.spec.EncodingSpec;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.json.JsonValues;
import io.patchbay.support.spec.SecretReferences;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Redacts the secrets of links and mappings for display, and restores them when a client submits a
 * redacted specification. Only its connector or converter knows which settings are secret, so all
 * settings of one that is not installed are redacted.
 */
record SpecRedactor(LinkAndMappingManager bridges) {
    private static final String HEADERS = "headers";
    private static final List<String> ACTION = List.of("action");
    private static final Pattern SECRET_HEADER = Pattern.compile("(?i)cookie|signature");

    /** Changes one section of a mapping, given its position. */
    private interface SectionEditor {
        Map<String, Object> edit(List<String> path, Map<String, Object> section);
    }

    Map<String, Object> redact(LinkSpec link) {
        Map<String, Object> json = link.toJson();
        json.putAll(redact(link.settings(), bridges.secretSettings(link.connector())));
        return json;
    }

    private static Map<String, Object> redact(
            Map<String, Object> settings, Optional<Set<String>> declared) {
        return SecretReferences.redact(
                settings, key -> declared.map(names -> names.contains(key)).orElse(true));
    }

    /**
     * Redacts the connector options, the converter settings and the headers of a mapping.
     *
     * @param link the link of the mapping, if it exists
     */
    Map<String, Object> redact(MappingSpec mapping, @Nullable LinkSpec link) {
        Set<String> declared =
                Optional.ofNullable(link)
                        .flatMap(it -> bridges.secretSettings(it.connector()))
                        .orElse(Set.of());
        return edit(
                mapping.json(),
                (path, section) ->
                        path.equals(ACTION)
                                ? redactHeaders(section)
                                : redactOptions(section, declared));
    }

    /** Redacts the headers of an action, which are an object or a list of names and values. */
    private static Map<String, Object> redactHeaders(Map<String, Object> section) {
        if (!(section.get(HEADERS) instanceof List<?> headers)) {
            return SecretReferences.redact(section, SECRET_HEADER.asPredicate());
        }
        var redacted = new ArrayList<Object>();
        for (Object item : headers) {
            if (item instanceof Map<?, ?> header
                    && header.get("name") instanceof String name
                    && (SecretReferences.isSensitive(name) || SECRET_HEADER.matcher(name).find())) {
                redacted.add(SecretReferences.redact(header, "value"::equals));
            } else {
                redacted.add(item);
            }
        }
        return Map.of(HEADERS, redacted);
    }

    private Map<String, Object> redactOptions(Map<String, Object> options, Set<String> declared) {
        Map<String, Object> redacted = SecretReferences.redact(options, declared::contains);
        for (String key : EncodingSpec.KEYS) {
            if (options.get(key) instanceof Map<?, ?> encoding) {
                String type = String.valueOf(encoding.get(EncodingSpec.TYPE));
                Optional<Set<String>> names = bridges.context().converters().secretSettings(type);
                Map<String, Object> settings = redact(JsonValues.toMap(encoding), names);
                settings.put(EncodingSpec.TYPE, type);
                redacted.put(key, settings);
            }
        }
        return redacted;
    }

    /** Replaces the redacted values of a submitted mapping with those of the previous version. */
    static Map<String, Object> restore(Map<String, Object> mapping, Map<String, Object> previous) {
        return edit(
                mapping,
                (path, section) -> {
                    Map<String, Object> old = previous;
                    for (String key : path) {
                        old = JsonValues.toMap(old.get(key));
                    }
                    return SecretReferences.restoreRedacted(section, old);
                });
    }

    private static Map<String, Object> edit(Map<String, Object> mapping, SectionEditor editor) {
        Map<String, Object> json = JsonValues.toMap(mapping);
        if (json.get("from") instanceof Map<?, ?> from) {
            json.put("from", editor.edit(List.of("from"), JsonValues.toMap(from)));
        } else if (json.get("action") instanceof Map<?, ?> original) {
            Map<String, Object> action = JsonValues.toMap(original);
            if (action.get("options") instanceof Map<?, ?> options) {
                action.put(
                        "options",
                        editor.edit(List.of("action", "options"), JsonValues.toMap(options)));
            }
            Object headers = action.get(HEADERS);
            if (headers != null) {
                action.putAll(editor.edit(ACTION, Map.of(HEADERS, headers)));
            }
            json.put("action", action);
        }
        return json;
    }
}
