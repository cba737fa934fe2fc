package io.patchbay.gateway.rest.traffic;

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
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Adapts a parsed JSON value for the JSON Schema validator. Equality is by JSON value. */
record JsonNodeAdapter(@Nullable Object value, String pointer, SimpleType type)
        implements JsonNode {

    static JsonNodeAdapter of(@Nullable Object value, String pointer) {
        return new JsonNodeAdapter(value, pointer, type(value));
    }

    static JsonNodeAdapter parse(String json) {
        try {
            return of(Json.read(json.getBytes(StandardCharsets.UTF_8)), "");
        } catch (InvalidJsonException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static SimpleType type(@Nullable Object value) {
        return switch (value) {
            case null -> SimpleType.NULL;
            case Boolean bool -> SimpleType.BOOLEAN;
            case Number number ->
                    number(number).stripTrailingZeros().scale() <= 0
                            ? SimpleType.INTEGER
                            : SimpleType.NUMBER;
            case Map<?, ?> map -> SimpleType.OBJECT;
            case Collection<?> list -> SimpleType.ARRAY;
            default -> SimpleType.STRING;
        };
    }

    private static BigDecimal number(Number number) {
        return switch (number) {
            case BigDecimal decimal -> decimal;
            case BigInteger integer -> new BigDecimal(integer);
            case Double real -> BigDecimal.valueOf(real);
            case Float real -> BigDecimal.valueOf(real);
            default -> BigDecimal.valueOf(number.longValue());
        };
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
        return value instanceof Number number ? number(number) : BigDecimal.ZERO;
    }

    @Override
    public List<JsonNode> asArray() {
        var items = new ArrayList<JsonNode>();
        if (value instanceof Collection<?> list) {
            list.forEach(item -> items.add(of(item, JsonPointer.item(pointer, items.size()))));
        }
        return items;
    }

    @Override
    public Map<String, JsonNode> asObject() {
        var fields = new LinkedHashMap<String, JsonNode>();
        if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> field : map.entrySet()) {
                String name = String.valueOf(field.getKey());
                fields.put(name, of(field.getValue(), JsonPointer.member(pointer, name)));
            }
        }
        return fields;
    }

    /** Compares the values, ignoring their JSON Pointers. */
    @Override
    public boolean equals(Object other) {
        return other instanceof JsonNodeAdapter that
                && type == that.type
                && comparableValue().equals(that.comparableValue());
    }

    @Override
    public int hashCode() {
        return comparableValue().hashCode();
    }

    private Object comparableValue() {
        return switch (type) {
            case INTEGER, NUMBER -> asNumber().stripTrailingZeros();
            case ARRAY -> asArray();
            case OBJECT -> asObject();
            default -> asString();
        };
    }
}
