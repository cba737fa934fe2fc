package io.patchbay.gateway;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.Percent;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** What expressions see of a request and of who sent it. */
final class RequestView {
    private RequestView() {}

    /**
     * What they read as {@code request}.
     *
     * @param bindings as they came, still encoded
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
        view.put(
                "path",
                path.length() > 1 && path.endsWith("/")
                        ? path.substring(0, path.length() - 1)
                        : path);
        view.put("host", http.target().host());
        view.put("port", (long) http.target().port());
        view.put("headers", joined(http.headers()));
        view.put("language", language);
        view.put("query_string", http.target().query());
        view.put("query_params", last(http.query()));
        view.put("bindings", decoded(bindings));
        view.put("body", body);
        view.put("body_length", (long) http.body().length);
        return view;
    }

    private static Map<String, String> decoded(Map<String, String> bindings) {
        if (bindings.isEmpty()) {
            return bindings;
        }
        var decoded = HashMap.<String, String>newHashMap(bindings.size());
        bindings.forEach((name, value) -> decoded.put(name, Percent.decode(value)));
        return decoded;
    }

    /**
     * What those see that make a path for another server: each value stays within its segment,
     * unless it is a path itself.
     *
     * @param context what the others see
     * @param bindings as they came, still encoded
     * @param reads what these ones read of it
     */
    static Map<String, Map<String, @Nullable Object>> inPath(
            Map<String, Object> context, Map<String, String> bindings, Set<String> reads) {
        var view = new HashMap<String, Map<String, @Nullable Object>>();
        for (String read : reads) {
            String[] names = read.split("\\.");
            var members = view.computeIfAbsent(names[0], first -> new HashMap<>());
            if (context.get(names[0]) instanceof Map<?, ?> all) {
                all.forEach(
                        (name, value) -> {
                            if (names.length == 1 || names[1].equals(name)) {
                                members.put(String.valueOf(name), encoded(value));
                            }
                        });
            }
        }
        Map<String, @Nullable Object> request = view.get("request");
        if (request != null && context.get("request") instanceof Map<?, ?> all) {
            request.replace("path", all.get("path"));
            request.replace("bindings", bindings);
        }
        return view;
    }

    private static @Nullable Object encoded(@Nullable Object value) {
        return switch (value) {
            case String text -> Percent.encode(text);
            case List<?> list -> list.stream().map(RequestView::encoded).toList();
            case Map<?, ?> map -> {
                var encoded = new HashMap<Object, @Nullable Object>();
                map.forEach((name, member) -> encoded.put(name, encoded(member)));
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

    private static Map<String, Object> joined(Map<String, List<String>> headers) {
        var joined = HashMap.<String, Object>newHashMap(headers.size());
        headers.forEach(
                (name, values) ->
                        joined.put(
                                name,
                                values.size() == 1
                                        ? values.getFirst()
                                        : String.join(", ", values)));
        return joined;
    }

    private static Map<String, Object> last(Map<String, List<String>> query) {
        if (query.isEmpty()) {
            return Map.of();
        }
        var last = HashMap.<String, Object>newHashMap(query.size());
        query.forEach((name, values) -> last.put(name, values.getLast()));
        return last;
    }

    /** What they read as {@code security}. */
    static Map<String, Object> security(LocalSession session, String language) {
        Identity who = session.identity();

        return Map.of(
                "realm_uri", session.realm().toString(),
                "session", session.id(),
                "client_id", who.authextra().string("client_id", ""),
                "username", who.authid(),
                "authid", who.authid(),
                "authmethod", who.authmethod(),
                "groups", who.activeRoles(),
                "locale", language,
                "meta", who.authextra().dict("meta").asMap());
    }
}
