package io.patchbay.gateway.rest.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.format.DecodeBudget;
import io.swagger.v3.parser.core.models.ParseOptions;
import io.swagger.v3.parser.util.OpenAPIDeserializer;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses JSON or YAML documents and checks OpenAPI documents with swagger-parser. Only its
 * deserializer is used, so no reference is ever fetched. Thread-safe.
 */
public final class DocumentParser {
    static final int MAX_DEPTH = 100;

    /** The estimated heap size of one value with its YAML node. */
    private static final int VALUE_BYTES = 256;

    /** Bounds the values of a YAML document, with aliases expanded. */
    private static final long MAX_VALUES = MemoryPolicy.DOCUMENT.bytes() / VALUE_BYTES;

    private long values;

    private DocumentParser() {}

    /**
     * Parses a JSON or YAML object.
     *
     * @throws ConfigException if the text is malformed, too large or not an object
     */
    public static Map<String, Object> parse(byte[] content) {
        try {
            Object document =
                    isJson(content)
                            ? Json.read(content, DecodeBudget.DEFAULT_LIMIT_BYTES)
                            : new DocumentParser().toJson(YamlLoader.load(content, MAX_VALUES), 0);
            return ConfigReader.of("", document).asMap();
        } catch (InvalidJsonException e) {
            String advice = e.exceedsHeap() ? "; it needs a larger heap (-Xmx)" : "";
            throw new ConfigException("cannot parse the document: " + e.getMessage() + advice);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("cannot parse the document: " + e.getMessage());
        }
    }

    private static boolean isJson(byte[] content) {
        for (byte next : content) {
            if (next > ' ') {
                return next == '{';
            }
        }
        return false;
    }

    private @Nullable Object toJson(@Nullable Object value, int depth) {
        if (depth > MAX_DEPTH || ++values > 2 * MAX_VALUES) {
            throw new IllegalArgumentException("it is too large or too deeply nested");
        }
        return switch (value) {
            case null -> null;
            case Map<?, ?> map -> {
                var object = new LinkedHashMap<String, @Nullable Object>();
                map.forEach(
                        (name, field) ->
                                object.put(requireScalarKey(name), toJson(field, depth + 1)));
                yield object;
            }
            case List<?> list -> list.stream().map(item -> toJson(item, depth + 1)).toList();
            case Integer number -> number.longValue();
            case BigInteger number -> number.doubleValue();
            case Number number -> number;
            case String text -> text;
            case Boolean flag -> flag;
            default ->
                    throw new IllegalArgumentException("it has a value without a JSON equivalent");
        };
    }

    private static String requireScalarKey(@Nullable Object key) {
        if (key instanceof Map || key instanceof Collection) {
            throw new IllegalArgumentException("it has a key that is not a scalar");
        }
        return String.valueOf(key);
    }

    /** Returns the ways in which a document deviates from the OpenAPI specification. */
    static List<String> findProblems(Map<?, ?> document) {
        var options = new ParseOptions();
        options.setResolve(false);
        options.setValidateInternalRefs(false); // the importer checks the references that it uses
        JsonNode tree = new ObjectMapper().valueToTree(document);
        List<String> messages =
                new OpenAPIDeserializer().deserialize(tree, null, options).getMessages();
        return messages == null ? List.of() : messages;
    }
}
