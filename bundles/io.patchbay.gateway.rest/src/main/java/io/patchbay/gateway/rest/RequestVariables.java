package io.patchbay.gateway.rest;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.support.http.PercentEncoding;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Builds the {@code request} and {@code security} variables for template expressions. */
final class RequestVariables {
    private RequestVariables() {}

    /**
     * Returns the {@code request} variable.
     *
     * @param bindings the percent-encoded path parameters
     */
    static Map<String, @Nullable Object> request(
            HttpRequest http,
            Map<String, String> bindings,
            @Nullable Object body,
            String language,
            String id) {
        var view = HashMap.<String, @Nullable Object>newHashMap(16);
        String path = http.target().path();
        view.put("id", id);
        view.put("method", http.method().toLowerCase(Locale.ROOT));
        view.put("scheme", http.target().scheme());
        view.put("peername", peer(http));
        boolean hasTrailingSlash = path.length() > 1 && path.endsWith("/");
        view.put("path", hasTrailingSlash ? path.substring(0, path.length() - 1) : path);
        view.put("host", http.target().host());
        view.put("port", (long) http.target().port());
        view.put("headers", mapValues(http.headers(), RequestVariables::join));
        view.put("language", language);
        view.put("query_string", http.target().query());
        view.put("query_params", fields(http.query()));
        view.put("bindings", mapValues(bindings, PercentEncoding::decode));
        view.put("body", body);
        view.put("body_length", (long) http.body().length);
        return view;
    }

    /** Returns query or form fields, with a list for each name that occurs more than once. */
    static <T> Map<String, Object> fields(Map<String, List<T>> source) {
        var fields = LinkedHashMap.<String, Object>newLinkedHashMap(source.size());
        source.forEach(
                (name, values) ->
                        fields.put(name, values.size() == 1 ? values.getFirst() : values));
        return fields;
    }

    /**
     * Returns the bindings with the empty segments of the catch-all, such as a trailing slash,
     * which route matching ignores.
     */
    static Map<String, String> withExactCatchAll(Map<String, String> bindings, String rawPath) {
        String matched = bindings.getOrDefault("path", "");
        if (matched.isEmpty()) {
            return bindings;
        }
        int start = rawPath.length();
        for (long segments = matched.chars().filter(c -> c == '/').count() + 1;
                segments > 0;
                segments--) {
            while (rawPath.charAt(start - 1) == '/') {
                start--;
            }
            start = rawPath.lastIndexOf('/', start - 1) + 1;
        }
        var exact = new HashMap<>(bindings);
        exact.put("path", rawPath.substring(start));
        return exact;
    }

    private static <T> Map<String, String> mapValues(
            Map<String, T> source, Function<T, String> mapper) {
        if (source.isEmpty()) {
            return Map.of();
        }
        var mapped = HashMap.<String, String>newHashMap(source.size());
        source.forEach((name, value) -> mapped.put(name, mapper.apply(value)));
        return mapped;
    }

    private static String join(List<String> values) {
        return values.size() == 1 ? values.getFirst() : String.join(", ", values);
    }

    /**
     * Returns the variables for an upstream path template. Values are percent-encoded so that they
     * cannot escape their path segment; the request path and path parameters retain their original
     * encoding.
     *
     * @param context the unencoded variables
     * @param rawPath the request path as received
     * @param bindings the percent-encoded path parameters
     * @param referencedPaths the variable paths that the template references
     */
    static Map<String, Map<String, @Nullable Object>> pathContext(
            Map<String, Object> context,
            String rawPath,
            Map<String, String> bindings,
            Set<String> referencedPaths) {
        var view = encodedContext(context, referencedPaths);
        Map<String, @Nullable Object> request = view.get("request");
        if (request != null) {
            request.replace("path", rawPath);
            request.replace("bindings", bindings);
        }
        return view;
    }

    /**
     * Returns the variables for an upstream query template. All values except the request's own
     * query are percent-encoded, so that they cannot add parameters.
     */
    static Map<String, Map<String, @Nullable Object>> queryContext(
            Map<String, Object> context, String rawQuery, Set<String> referencedPaths) {
        var view = encodedContext(context, referencedPaths);
        Map<String, @Nullable Object> request = view.get("request");
        if (request != null) {
            request.replace("query_string", rawQuery);
        }
        return view;
    }

    private static Map<String, Map<String, @Nullable Object>> encodedContext(
            Map<String, Object> context, Set<String> referencedPaths) {
        var view = new HashMap<String, Map<String, @Nullable Object>>();
        for (String reference : referencedPaths) {
            String[] names = reference.split("\\.");
            var fields = view.computeIfAbsent(names[0], key -> new HashMap<>());
            if (context.get(names[0]) instanceof Map<?, ?> source) {
                for (Map.Entry<?, ?> field : source.entrySet()) {
                    if (names.length == 1 || names[1].equals(field.getKey())) {
                        fields.put(String.valueOf(field.getKey()), percentEncode(field.getValue()));
                    }
                }
            }
        }
        return view;
    }

    private static @Nullable Object percentEncode(@Nullable Object value) {
        return switch (value) {
            case String text -> PercentEncoding.encode(text);
            case List<?> list -> list.stream().map(RequestVariables::percentEncode).toList();
            case Map<?, ?> map -> {
                var encoded = new HashMap<Object, @Nullable Object>();
                map.forEach((name, fieldValue) -> encoded.put(name, percentEncode(fieldValue)));
                yield encoded;
            }
            case null, default -> value;
        };
    }

    private static String peer(HttpRequest http) {
        return http.connection().remote() instanceof InetSocketAddress inet
                        && inet.getAddress() != null
                ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
                : "";
    }

    /** Returns the {@code security} variable. */
    static Map<String, Object> security(LocalSession session, String language) {
        Identity identity = session.identity();

        return Map.of(
                "realm_uri", session.realm().toString(),
                "session", session.id(),
                "client_id", identity.authextra().string("client_id", ""),
                "username", identity.authid(),
                "authid", identity.authid(),
                "authmethod", identity.authmethod(),
                "groups", identity.activeRoles(),
                "locale", language,
                "meta", identity.authextra().dict("meta").asMap());
    }
}
