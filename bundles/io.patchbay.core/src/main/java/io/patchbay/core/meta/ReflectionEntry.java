package io.patchbay.core.meta;

import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.format.DecodeBudget;

import java.util.Map;

/**
 * A session's reflection definition for a URI.
 *
 * @param content the dictionary returned by the describe procedures
 */
record ReflectionEntry(
        RouterSession author, ReflectionKind kind, String uri, Map<String, Object> content) {
    private static final int INDEX_BYTES = 256;

    static final String TYPE = "type";
    static final String URI = "uri";

    /** Returns the estimated heap size in bytes, including the indexes. */
    long heapSize() {
        return INDEX_BYTES + DecodeBudget.sizeOf(content);
    }
}
