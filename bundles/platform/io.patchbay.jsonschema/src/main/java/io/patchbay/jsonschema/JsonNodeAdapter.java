package io.patchbay.jsonschema;

import dev.harrel.jsonschema.JsonNode;
import dev.harrel.jsonschema.SimpleType;

import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.json.JsonPointer;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Adapts a parsed JSON value for the JSON Schema validator. Equality is by identity. Immutable. */
final class JsonNodeAdapter implements JsonNode {
    private final @Nullable Object value;
    private final String pointer;
    private final SimpleType type;
    private final List<JsonNode> items;
    private final Map<String, JsonNode> fields;

    /**
     * A string that compares as usual, but that the validator does not read as a keyword's value.
     */
    private record OpaqueText(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    private JsonNodeAdapter(
            @Nullable Object value,
            String pointer,
            List<JsonNode> items,
            Map<String, JsonNode> fields) {
        this.value =
                value instanceof byte[] binary
                        ? "\0" + Base64.getEncoder().encodeToString(binary)
                        : value;
        this.pointer = pointer;
        this.type = type(value, pointer);
        this.items = items;
        this.fields = fields;
    }

    static JsonNodeAdapter of(@Nullable Object value, String pointer) {
        return of(value, pointer, entered -> {}, node -> {});
    }

    /**
     * @param onEntered called with the pointer of each node, before those of its descendants are
     *     built; may throw to limit the size of the tree
     * @param onCreated called for each node of the tree
     * @throws ValidationAbortedException if a number is NaN or infinite
     */
    static JsonNodeAdapter of(
            @Nullable Object value,
            String pointer,
            Consumer<String> onEntered,
            Consumer<JsonNode> onCreated) {
        onEntered.accept(pointer);
        List<JsonNode> items = List.of();
        Map<String, JsonNode> fields = Map.of();
        if (value instanceof Collection<?> list) {
            items = new ArrayList<>(list.size());
            for (Object item : list) {
                items.add(of(item, JsonPointer.item(pointer, items.size()), onEntered, onCreated));
            }
        } else if (value instanceof Map<?, ?> map) {
            fields = LinkedHashMap.newLinkedHashMap(map.size());
            for (Map.Entry<?, ?> field : map.entrySet()) {
                String name = String.valueOf(field.getKey());
                fields.put(
                        name,
                        of(
                                field.getValue(),
                                JsonPointer.member(pointer, name),
                                onEntered,
                                onCreated));
            }
        }
        var node = new JsonNodeAdapter(value, pointer, items, fields);
        onCreated.accept(node);
        return node;
    }

    /** Hides the IDs and dialects in literals such as examples, which the validator would obey. */
    static JsonNode ofNormalizedSchema(Object schema) {
        return of(
                schema,
                "",
                entered -> {},
                node -> {
                    for (String keyword : List.of("$id", "$schema")) {
                        JsonNode member = node.asObject().get(keyword);
                        if (member != null && member.isString()) {
                            node.asObject()
                                    .put(
                                            keyword,
                                            of(
                                                    new OpaqueText(member.asString()),
                                                    member.getJsonPointer()));
                        }
                    }
                });
    }

    /** Returns an array whose only item keeps its JSON Pointer. */
    static JsonNode arrayOf(JsonNode item) {
        return new JsonNodeAdapter(List.of(item), item.getJsonPointer(), List.of(item), Map.of());
    }

    static JsonNodeAdapter parse(String json) {
        try {
            return of(Json.read(json.getBytes(StandardCharsets.UTF_8)), "");
        } catch (InvalidJsonException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static SimpleType type(@Nullable Object value, String pointer) {
        return switch (value) {
            case null -> SimpleType.NULL;
            case Boolean bool -> SimpleType.BOOLEAN;
            case BigInteger integer -> SimpleType.INTEGER;
            case Number number when !Double.isFinite(number.doubleValue()) ->
                    throw new ValidationAbortedException(pointer, "Number is not finite");
            case Number number ->
                    Math.rint(number.doubleValue()) == number.doubleValue()
                            ? SimpleType.INTEGER
                            : SimpleType.NUMBER;
            case Map<?, ?> map -> SimpleType.OBJECT;
            case Collection<?> list -> SimpleType.ARRAY;
            default -> SimpleType.STRING;
        };
    }

    /** Returns text that is equal for two nodes exactly if their JSON values are equal. */
    static String canonicalForm(JsonNode node) {
        var text = new StringBuilder();
        appendCanonicalForm(node, text);
        return text.toString();
    }

    private static void appendCanonicalForm(JsonNode node, StringBuilder text) {
        text.append(node.getNodeType().getName());
        switch (node.getNodeType()) {
            case ARRAY -> node.asArray().forEach(item -> appendCanonicalForm(item, text));
            case OBJECT ->
                    new TreeMap<>(node.asObject())
                            .forEach(
                                    (name, field) -> {
                                        text.append(name.length()).append(':').append(name);
                                        appendCanonicalForm(field, text);
                                    });
            case INTEGER -> text.append(node.asInteger());
            default -> text.append(node.asString().length()).append(':').append(node.asString());
        }
        text.append(';');
    }

    @Override
    public String getJsonPointer() {
        return pointer;
    }

    @Override
    public SimpleType getNodeType() {
        return type;
    }

    @Override
    public boolean isString() {
        return type == SimpleType.STRING && !(value instanceof OpaqueText);
    }

    @Override
    public boolean asBoolean() {
        return Boolean.TRUE.equals(value);
    }

    @Override
    public String asString() {
        return String.valueOf(value);
    }

    @Override
    public BigInteger asInteger() {
        return asNumber().toBigInteger();
    }

    @Override
    public BigDecimal asNumber() {
        return switch (value) {
            case BigDecimal decimal -> decimal;
            case BigInteger integer -> new BigDecimal(integer);
            case Double real -> BigDecimal.valueOf(real);
            case Float real -> BigDecimal.valueOf(real);
            case Number integer -> BigDecimal.valueOf(integer.longValue());
            case null, default -> BigDecimal.ZERO;
        };
    }

    @Override
    public List<JsonNode> asArray() {
        return items;
    }

    @Override
    public Map<String, JsonNode> asObject() {
        return fields;
    }
}
