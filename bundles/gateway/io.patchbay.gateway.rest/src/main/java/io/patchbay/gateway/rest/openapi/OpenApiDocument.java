package io.patchbay.gateway.rest.openapi;

import static io.patchbay.json.JsonValues.asObject;

import io.patchbay.api.config.ConfigException;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** An OpenAPI document that is being imported, and the warnings about it. Not thread-safe. */
final class OpenApiDocument {
    private static final int MAX_REFERENCE_CHAIN = 32;

    /**
     * Bounds the estimated heap size of a document and of its specification. Parsing, compiling and
     * storing hold several copies at once.
     */
    private static final long MAX_BYTES = MemoryPolicy.DOCUMENT.bytes();

    private final Map<?, ?> root;
    private long specificationBytes;
    private final Set<String> warnings = new LinkedHashSet<>();

    OpenApiDocument(Map<?, ?> root) {
        this.root = root;
    }

    /**
     * @throws ConfigException if the document is too large for the heap
     */
    void checkSize() {
        requireHeap(DecodeBudget.sizeOf(root));
    }

    /**
     * Counts and returns a part of the specification, which references can make larger than the
     * document.
     *
     * @throws ConfigException if the specification becomes too large for the heap
     */
    Object charge(Object part) {
        specificationBytes += DecodeBudget.sizeOf(part);
        requireHeap(specificationBytes);
        return part;
    }

    private static void requireHeap(long bytes) {
        if (bytes > MAX_BYTES) {
            throw new ConfigException(
                    "the document is too large for this node; it needs a heap (-Xmx) of at least "
                            + Math.ceilDiv(8 * bytes, 1 << 20)
                            + " MiB");
        }
    }

    void warn(String pointer, String message) {
        warnings.add(pointer + ": " + message);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns an object, following its {@code $ref} if it has one. */
    Map<?, ?> resolve(@Nullable Object value) {
        Map<?, ?> current = asObject(value);
        for (int i = 0; current.get("$ref") instanceof String reference; i++) {
            if (i == MAX_REFERENCE_CHAIN) {
                throw new ConfigException("$ref '" + reference + "' is circular");
            }
            current = asObject(target(reference));
        }
        return current;
    }

    /**
     * Returns the value that a reference points to.
     *
     * @throws ConfigException if that is not in this document
     */
    Object target(String reference) {
        if (!reference.startsWith("#/")) {
            throw new ConfigException(
                    "$ref '"
                            + reference
                            + "' is not a JSON Pointer into this document; files and URLs are never read, so bundle the document first");
        }
        Object current = root;
        for (String token : reference.substring(2).split("/", -1)) {
            String name = decode(token).replace("~1", "/").replace("~0", "~");
            current =
                    current instanceof List<?> items
                                    && name.matches("[0-9]{1,9}")
                                    && Integer.parseInt(name) < items.size()
                            ? items.get(Integer.parseInt(name))
                            : asObject(current).get(name);
            if (current == null) {
                throw new ConfigException("$ref '" + reference + "' cannot be resolved");
            }
        }
        return current;
    }

    /** Decodes a part of a URI fragment. Many documents do not escape the percent sign. */
    private static String decode(String token) {
        try {
            return PercentEncoding.decode(token);
        } catch (IllegalArgumentException e) {
            return token;
        }
    }
}
