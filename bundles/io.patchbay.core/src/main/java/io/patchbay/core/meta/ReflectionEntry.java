package io.patchbay.core.meta;

import io.patchbay.core.session.RouterSession;

import java.util.Map;

/**
 * A session's reflection definition for a URI.
 *
 * @param content the dictionary returned by the describe procedures
 */
record ReflectionEntry(
        RouterSession author, ReflectionKind kind, String uri, Map<String, Object> content) {
    static final String TYPE = "type";
    static final String URI = "uri";
}
