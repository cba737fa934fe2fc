package io.patchbay.gateway.rest;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.support.spec.Declaration;
import io.patchbay.support.spec.SecretReferences;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Redacts the literal secrets of {@code forward} actions and of the variables that they use, and
 * restores them when a client submits a redacted specification. Names alone do not tell what is
 * secret, because paths and schemas have names such as {@code /token} and {@code password} too.
 */
final class ApiRedactor {
    private static final String REDACTED = "***";
    private static final Pattern VARIABLE = Pattern.compile("variables\\.([\\w-]+)");

    /** Matches the name in a {@code put} operator whose value contains no tag. */
    private static final Pattern PUT_CONSTANT =
            Pattern.compile("put\\(\\s*['\"]?([\\w-]++)['\"]?\\s*,[^{)]*+\\)");

    /** Replaces one secret. */
    private interface Editor {
        Object edit(String pointer, String value, @Nullable Object previous);
    }

    private ApiRedactor() {}

    /** Returns a copy of a specification or of its OpenAPI export for display. */
    static Map<String, Object> redact(Map<String, Object> document) {
        return edit(
                document,
                Map.of(),
                (pointer, value, previous) -> isLiteral(value) ? REDACTED : value);
    }

    private static boolean isLiteral(String value) {
        if (Declaration.isUnresolved(value)) {
            return true;
        }
        return value.contains("{{")
                ? PUT_CONSTANT
                        .matcher(value)
                        .results()
                        .anyMatch(put -> isSecretHeader(put.group(1)))
                : SecretReferences.referencesIn(value).isEmpty();
    }

    private static boolean isSecretHeader(String name) {
        return SecretReferences.isSensitive(name) || name.equalsIgnoreCase("cookie");
    }

    /**
     * Returns a copy in which each redacted value is the one at the same place of another revision.
     *
     * @throws io.patchbay.api.config.ConfigException if there is none
     */
    static Map<String, Object> restore(Map<String, Object> spec, Map<String, Object> revision) {
        return edit(
                spec,
                revision,
                (pointer, value, previous) -> {
                    if (!value.equals(REDACTED)) {
                        return value;
                    }
                    if (previous == null) {
                        throw ConfigReader.at("", pointer, value)
                                .error("is redacted and has no previous value");
                    }
                    return previous;
                });
    }

    /** Repeats the walk until it finds no further variable, because one may use another. */
    private static Map<String, Object> edit(
            Map<String, Object> document, Map<String, Object> previous, Editor editor) {
        var walk = new Walk(editor, new HashSet<>());
        Object edited;
        int known;
        do {
            known = walk.secretVariables.size();
            edited = walk.visit(ConfigReader.of("", document), previous, Part.OTHER);
        } while (walk.secretVariables.size() > known);
        return ConfigReader.of("", edited).asMap();
    }

    /** What a value is for. */
    private enum Part {
        OTHER,
        VARIABLES,
        HEADERS,
        OAUTH,
        PROXY,
        SECRET
    }

    private record Walk(Editor editor, Set<String> secretVariables) {
        @Nullable Object visit(ConfigReader node, @Nullable Object previous, Part part) {
            if (node.value() instanceof String text) {
                return visitText(node.path(), text, previous, part);
            }
            if (!(node.value() instanceof Map<?, ?> object)) {
                return node.value();
            }
            var copy = new LinkedHashMap<String, @Nullable Object>();
            for (String name : node.asMap().keySet()) {
                Object old = previous instanceof Map<?, ?> map ? map.get(name) : null;
                copy.put(name, visit(node.get(name), old, partOf(object, part, name)));
            }
            return copy;
        }

        private Part partOf(Map<?, ?> parent, Part parentPart, String name) {
            return switch (parentPart) {
                case OTHER ->
                        "forward".equals(parent.get("type")) ? actionField(name) : field(name);
                case VARIABLES -> secretVariables.contains(name) ? Part.SECRET : Part.OTHER;
                case HEADERS -> isSecretHeader(name) ? Part.SECRET : Part.OTHER;
                case OAUTH -> name.equals("client_secret") ? Part.SECRET : Part.OTHER;
                case PROXY, SECRET -> Part.SECRET;
            };
        }

        private static Part field(String name) {
            return name.equals("variables") ? Part.VARIABLES : Part.OTHER;
        }

        private static Part actionField(String name) {
            return switch (name) {
                case ConnectionSettings.HEADERS -> Part.HEADERS;
                case ConnectionSettings.OAUTH -> Part.OAUTH;
                case ConnectionSettings.PROXY -> Part.PROXY;
                case "secret_headers" -> Part.SECRET;
                default -> Part.OTHER;
            };
        }

        private Object visitText(
                String pointer, String text, @Nullable Object previous, Part part) {
            if (part == Part.OTHER || part == Part.VARIABLES) {
                return text;
            }
            VARIABLE.matcher(text).results().forEach(name -> secretVariables.add(name.group(1)));
            boolean isPublicProxy =
                    part == Part.PROXY && text.startsWith("http://") && !text.contains("@");
            return isPublicProxy ? text : editor.edit(pointer, text, previous);
        }
    }
}
