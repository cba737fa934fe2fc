package io.patchbay.management.rest.api;

import java.util.List;

/** The part of an HTTP request that supplies a positional procedure argument. */
sealed interface ArgumentSource {
    /** A path parameter, as a string. */
    record PathParam(String name) implements ArgumentSource {}

    /** A path parameter, as a single-element list. */
    record PathParamAsList(String name) implements ArgumentSource {}

    /** A path parameter, as a numeric ID. */
    record PathParamAsId(String name) implements ArgumentSource {}

    /** A required query parameter. */
    record QueryParam(String name) implements ArgumentSource {}

    /** An object whose only field is an optional query parameter. */
    record QueryObject(String name) implements ArgumentSource {}

    /** A body field, read from the first of these names that is present. */
    record BodyField(List<String> names, boolean isRequired) implements ArgumentSource {}

    /** The entire body, which is a jar of up to {@link #MAX_BYTES}. */
    record Jar() implements ArgumentSource {
        static final String MEDIA_TYPE = "application/java-archive";
        static final int MAX_BYTES = 48 << 20;
    }

    /** The entire body, which must be a JSON object. */
    record Body() implements ArgumentSource {}

    /** The entire body, which must be a JSON object without keys other than these. */
    record BodyWithKeys(List<String> names) implements ArgumentSource {}
}
