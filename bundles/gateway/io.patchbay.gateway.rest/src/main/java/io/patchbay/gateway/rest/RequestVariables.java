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
