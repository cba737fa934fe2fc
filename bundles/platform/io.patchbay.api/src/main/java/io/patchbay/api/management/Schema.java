package io.patchbay.api.management;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The type of an argument or a result of a management operation, as a JSON Schema (draft 2020-12).
 * It describes values and selects the conversion of HTTP parameters; handlers still validate their
 * arguments. Immutable: each method returns a changed copy.
 *
 * @param name the name of the schema in the OpenAPI document, or {@code null} if it is inlined
 * @param keywords the JSON Schema keywords, with subschemas as {@code Schema} values
 */
public record Schema(@Nullable String name, Map<String, Object> keywords) {
    public static final Schema ANY = new Schema(null, Map.of());
    public static final Schema BOOLEAN = ANY.with("type", "boolean");
    public static final Schema INTEGER = ANY.with("type", "integer");
    public static final Schema STRING = ANY.with("type", "string");

    /** An object with any members. */
    public static final Schema OBJECT = object().with("additionalProperties", true);

    public Schema {
        keywords = Collections.unmodifiableMap(new LinkedHashMap<>(keywords));
    }

    /** Returns an inline object, to which {@link #required} and {@link #optional} add members. */
    public static Schema object() {
        return ANY.with("type", "object");
    }

    /** Like {@link #object()}, with a name that must be unique among all bundles. */
    public static Schema object(String name) {
        return new Schema(name, object().keywords);
    }

    /** Returns an object whose members have any names and the given type. */
    public static Schema mapOf(Schema values) {
        return object().with("additionalProperties", values);
    }

    /** Returns a string that has one of the given values. */
    public static Schema enumOf(String... values) {
        return STRING.with("enum", List.of(values));
    }

    /** Returns a choice of types. A path or query parameter is converted to the first. */
    public static Schema anyOf(Schema... alternatives) {
        return ANY.with("anyOf", List.of(alternatives));
    }

    /** Returns binary content, which is a request body of the given media type over HTTP. */
    public static Schema binary(String mediaType) {
        return STRING.with("contentMediaType", mediaType);
    }

    /** Returns a list of this type. */
    public Schema list() {
        return ANY.with("type", "array").with("items", this);
    }

    /** Returns a new named object that has all members of this one. */
    public Schema extend(String newName) {
        return object(newName).with("allOf", List.of(this));
    }

    /** Adds members that are always present. */
    public Schema required(Schema type, String... members) {
        var names = new ArrayList<Object>((List<?>) keywords.getOrDefault("required", List.of()));
        names.addAll(List.of(members));
        return optional(type, members).with("required", List.copyOf(names));
    }

    /** Adds members that may be absent. */
    public Schema optional(Schema type, String... members) {
        var properties = new LinkedHashMap<>(members());
        for (String member : members) {
            properties.put(member, type);
        }
        return with("properties", Collections.unmodifiableMap(properties));
    }

    /** Forbids members that are not declared. The admin API rejects them in a request body. */
    public Schema closed() {
        return with("additionalProperties", false);
    }

    /** Marks a member that only results have. */
    public Schema readOnly() {
        return with("readOnly", true);
    }

    /** Adds a description for the reference. */
    public Schema describedAs(String description) {
        return with("description", description);
    }

    /** Sets any JSON Schema keyword. */
    public Schema with(String keyword, Object value) {
        var changed = new LinkedHashMap<>(keywords);
        changed.put(keyword, value);
        return new Schema(name, changed);
    }

    /** Returns the members that this object declares itself, in order. */
    @SuppressWarnings("unchecked") // set by optional()
    public Map<String, Schema> members() {
        return (Map<String, Schema>) keywords.getOrDefault("properties", Map.of());
    }

    /** Returns the types of a {@linkplain #anyOf choice}, or otherwise only this type. */
    @SuppressWarnings("unchecked") // set by anyOf()
    public List<Schema> alternatives() {
        return (List<Schema>) keywords.getOrDefault("anyOf", List.of(this));
    }
}
