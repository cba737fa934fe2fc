package io.patchbay.support.spec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.json.Json;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A specification in a file of this node. Its secrets and the values of its variables must not be
 * stored, because the store is replicated and backed up. The stored form therefore has the
 * variables as they were written, and {@link #LOCAL_VALUE} for each literal secret. Each node
 * resolves both from its own file. Thread-safe.
 */
public final class Declaration {

    /** Takes the place of a literal secret in a stored specification. */
    static final String LOCAL_VALUE = "$[local:declaration]";

    /** Matches a secret reference or template variable, optionally after a scheme like Bearer. */
    private static final Pattern INDIRECT_VALUE =
            Pattern.compile("((?i:basic|bearer) )?(\\$\\[[^\\]]+]|\\{\\{\\w+}})");

    private final Map<String, Object> written;
    private final Map<String, Object> effective;
    private final Supplier<Map<String, Object>> redacted;

    /** Creates a declaration whose secrets are its sensitive keys and connection headers. */
    public Declaration(Map<String, Object> written, Map<String, Object> effective) {
        this(
                written,
                effective,
                () -> SecretReferences.redact(written, ConnectionSettings.SECRET_KEYS::contains));
    }

    /**
     * Creates a declaration.
     *
     * @param written the JSON document with its variables as they were written
     * @param effective the same document with the values of the variables on this node
     * @param redacted returns {@code written} with any other value in place of each secret
     */
    public Declaration(
            Map<String, Object> written,
            Map<String, Object> effective,
            Supplier<Map<String, Object>> redacted) {
        this.written = written;
        this.effective = effective;
        this.redacted = redacted;
    }

    /** Returns the document with its literal secrets. */
    public Map<String, Object> written() {
        return written;
    }

    /** Returns the document to store. */
    public Object storedForm() {
        return Objects.requireNonNull(markSecrets(written, redacted.get()));
    }

    /**
     * Puts this node's values into a stored document, which the management API may have changed.
     */
    public Object resolve(Object stored) {
        return Objects.requireNonNull(replace(stored, written, effective));
    }

    /**
     * Reverses {@link #resolve}, for a document that the management API derived from its result.
     */
    Object conceal(Object resolved) {
        return Objects.requireNonNull(replace(resolved, effective, storedForm()));
    }

    /** Returns whether a document lacks a secret that only a file has. */
    public static boolean isUnresolved(@Nullable Object json) {
        return new String(Json.canonical(json), UTF_8).contains(LOCAL_VALUE);
    }

    /** Returns the error for a document that is {@linkplain #isUnresolved unresolved}. */
    public static ConfigException missingSecret(ConfigReader document) {
        return document.error(
                "has a secret that is only in the file that declared it, which this node lacks");
    }

    private static @Nullable Object markSecrets(@Nullable Object value, @Nullable Object redacted) {
        if (value == null || value.equals(redacted)) {
            return value;
        }
        if (value instanceof Map<?, ?> map && redacted instanceof Map<?, ?> redactedMap) {
            var marked = new LinkedHashMap<Object, @Nullable Object>();
            map.forEach((key, item) -> marked.put(key, markSecrets(item, redactedMap.get(key))));
            return marked;
        }
        if (value instanceof List<?> list && redacted instanceof List<?> redactedList) {
            var marked = new ArrayList<@Nullable Object>();
            for (int i = 0; i < list.size(); i++) {
                marked.add(markSecrets(list.get(i), redactedList.get(i)));
            }
            return marked;
        }
        boolean isIndirect = value instanceof String text && INDIRECT_VALUE.matcher(text).matches();
        return isIndirect ? value : LOCAL_VALUE;
    }

    /** Replaces the parts of a value that it shares with one form by those of another form. */
    private static @Nullable Object replace(
            @Nullable Object value, @Nullable Object from, @Nullable Object to) {
        if (value == null || from == null || to == null) {
            return value;
        }
        if (value.equals(from) || value.equals(LOCAL_VALUE)) {
            return to;
        }
        if (value instanceof Map<?, ?> map
                && from instanceof Map<?, ?> fromMap
                && to instanceof Map<?, ?> toMap) {
            var replaced = new LinkedHashMap<Object, @Nullable Object>();
            map.forEach(
                    (key, item) ->
                            replaced.put(key, replace(item, fromMap.get(key), toMap.get(key))));
            return replaced;
        }
        if (value instanceof List<?> list
                && from instanceof List<?> fromList
                && to instanceof List<?> toList) {
            return replaceItems(list, fromList, toList);
        }
        return value;
    }

    /** Follows an item that has moved, so that it does not get the secret of another item. */
    private static List<@Nullable Object> replaceItems(List<?> items, List<?> from, List<?> to) {
        List<String> names = from.stream().map(Declaration::nameOf).toList();
        var replaced = new ArrayList<@Nullable Object>();
        for (int i = 0; i < items.size(); i++) {
            Object item = items.get(i);
            String name = nameOf(item);
            boolean isNamedOnce =
                    names.contains(name) && names.indexOf(name) == names.lastIndexOf(name);
            int index = isNamedOnce ? names.indexOf(name) : i;
            boolean isDeclared = index < Math.min(from.size(), to.size());
            replaced.add(isDeclared ? replace(item, from.get(index), to.get(index)) : item);
        }
        return replaced;
    }

    private static String nameOf(@Nullable Object item) {
        return String.valueOf(
                item instanceof Map<?, ?> map
                        ? map.get(map.containsKey("uri") ? "uri" : "name")
                        : item);
    }
}
