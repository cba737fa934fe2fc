package io.patchbay.contracts;

import io.patchbay.api.contract.Contract;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A contract as one entry of an interface document declares it. Thread-safe.
 *
 * @param source the ID of the document
 * @param version that of the entry or else of the document, or an empty string
 * @param arguments {@code null} if the arguments are not validated
 * @param result {@code null} if the result is not validated
 */
record CatalogEntry(
        Uri realm,
        Contract contract,
        String source,
        String version,
        Validation validation,
        @Nullable PayloadValidator arguments,
        @Nullable PayloadValidator result,
        ViolationLog violations) {
    static final String FORMAT = "json_schema_2020_12";

    /** What only one entry of a realm may describe. */
    record Key(Contract.Kind kind, Uri uri, MatchPolicy match) {
        static final Comparator<Key> ORDER =
                Comparator.comparing(Key::kind).thenComparing(Key::uri).thenComparing(Key::match);

        @Override
        public String toString() {
            return "%s '%s' (%s)".formatted(kind.wireName(), uri, match.wireName());
        }
    }

    Key key() {
        return new Key(contract.kind(), contract.uri(), contract.match());
    }

    /** Returns the entry in the form of Bondy's reflection, with self-contained schemas. */
    Map<String, Object> toJson() {
        var json = new LinkedHashMap<String, Object>();
        json.put("kind", contract.kind().wireName());
        json.put("uri", contract.uri().toString());
        json.put("match_policy", contract.match().wireName());
        json.put("source", source);
        json.put("format", FORMAT);
        json.put("validation", validation.wireName());
        putIfPresent(json, "version", version);
        putIfPresent(json, "description", contract.description());
        putIfPresent(json, "args_schema", contract.arguments().args());
        putIfPresent(json, "kwargs_schema", contract.arguments().kwargs());
        putIfPresent(json, "result_args_schema", contract.result().args());
        putIfPresent(json, "result_kwargs_schema", contract.result().kwargs());
        if (!contract.errors().isEmpty()) {
            json.put("errors", contract.errors().stream().map(Uri::toString).toList());
        }
        json.putAll(contract.extensions());
        return json;
    }

    private static void putIfPresent(Map<String, Object> json, String key, @Nullable Object value) {
        if (value != null && !value.equals("")) {
            json.put(key, value);
        }
    }
}
