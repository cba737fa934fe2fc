package io.patchbay.gateway.rest.action;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.expression.EvaluationException;
import io.patchbay.expression.Template;
import io.patchbay.http.spi.PathPattern;
import io.patchbay.json.Json;
import io.patchbay.support.http.HeaderBuilder;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.support.http.UrlBuilder;
import io.patchbay.support.spec.SecretReferences;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.AbstractMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/**
 * The fields of a {@code forward} action that are not evaluated like those of other actions: the
 * URL and headers, in which a client's values must be confined, and the connection settings, which
 * a client must not influence at all. Immutable.
 */
public final class ForwardTemplates {
    static final String HOST = "host";
    static final String PATH = "path";
    static final String QUERY = "query_string";
    static final String HEADERS = "headers";
    static final String SECRET_HEADERS = "secret_headers";
    static final String ENCODED_SLASHES = "encoded_slashes";

    /** The parameter that holds the {@link UpstreamClients.Key}. */
    static final String CLIENT = "client";

    /** The connection settings that are fields of the same name. */
    static final List<String> CONNECTION_KEYS =
            List.of(
                    ConnectionSettings.CA_FILE,
                    ConnectionSettings.CERTIFICATE_FILE,
                    ConnectionSettings.KEY_FILE,
                    ConnectionSettings.OAUTH,
                    ConnectionSettings.PROXY);

    private static final String SECRET_REFERENCE = "$[";
    private static final String REQUEST = "request";
    private static final Set<String> REQUEST_QUERY = Set.of("request.query_string");
    private static final Pattern AUTHORITY_PART = Pattern.compile("[\\w.:-]*");

    /** A header value that no client can send. */
    private static final String MARKER = "\0";

    private final Template host;
    private final Template path;
    private final Template query;
    private final Template headers;
    private final boolean allowsSlashes;
    private final ConfigReader connectionSource;
    private final UpstreamClients.Key client;

    /** The variables that are paths themselves, and keep their original encoding. */
    private final Set<String> pathVariables;

    private final boolean hasCatchAll;

    /**
     * Compiles its fields, and removes them from the map.
     *
     * @param node the action in the specification, for error messages
     * @param compiler compiles a value that has a JSON Pointer
     * @throws ConfigException if a field is invalid
     */
    public ForwardTemplates(
            String api,
            boolean hasCatchAll,
            Map<String, Object> fields,
            ConfigReader node,
            BiFunction<@Nullable Object, String, Template> compiler) {
        var source = new Source(fields, node, compiler);
        this.hasCatchAll = hasCatchAll;
        pathVariables =
                hasCatchAll
                        ? Set.of("request.path", "request.bindings.path")
                        : Set.of("request.path");
        for (String name : List.of(HOST, PATH, QUERY)) {
            if (!SecretReferences.referencesIn(String.valueOf(fields.get(name))).isEmpty()) {
                throw node.get(name).error("cannot refer to a secret; use " + SECRET_HEADERS);
            }
        }
        boolean isList = fields.get(HOST) instanceof List<?>;
        host = source.take(HOST);
        if (isList && !host.isConstant()) {
            throw node.invalid(HOST, "a list that does not depend on the request");
        }
        path = source.take(PATH);
        query = source.take(QUERY);
        allowsSlashes = source.takeConstant(ENCODED_SLASHES).asBoolean(false);

        var settings = new HashMap<String, @Nullable Object>();
        CONNECTION_KEYS.forEach(key -> settings.put(key, source.takeConstant(key).value()));
        settings.put(ConnectionSettings.HEADERS, source.takeSecretHeaders());
        headers = source.take(HEADERS);
        connectionSource = ConfigReader.at("", node.path(), settings);
        client = new UpstreamClients.Key(api, ConnectionSettings.read(connectionSource));
        connectionSource.rejectUnknownKeys();
    }

    /** The fields of an action that have not been compiled yet. */
    private record Source(
            Map<String, Object> fields,
            ConfigReader node,
            BiFunction<@Nullable Object, String, Template> compiler) {
        Template take(String name) {
            return compile(name, fields.remove(name));
        }

        private Template compile(String name, @Nullable Object value) {
            return compiler.apply(value, node.get(name).path());
        }

        ConfigReader takeConstant(String name) {
            Template template = take(name);
            if (!template.isConstant()) {
                throw node.get(name).invalidSecret("a value that does not depend on the request");
            }
            return ConfigReader.at("", node.get(name).path(), template.evaluate(Map.of()));
        }

        /**
         * Takes {@code secret_headers}, and the constant {@code headers} that refer to a secret.
         * Resolving references after the evaluation would resolve those of a client too.
         */
        Map<String, Object> takeSecretHeaders() {
            var secret = new LinkedHashMap<>(takeConstant(SECRET_HEADERS).asMap());
            Object ordinary = constantOrSource(fields.get(HEADERS));
            if (ordinary instanceof Map<?, ?> all) {
                var remaining = new LinkedHashMap<Object, @Nullable Object>();
                for (Map.Entry<?, ?> header : all.entrySet()) {
                    if (constantOrSource(header.getValue()) instanceof String text
                            && text.contains(SECRET_REFERENCE)
                            && !text.contains("{{")) {
                        secret.put(String.valueOf(header.getKey()), text);
                    } else {
                        remaining.put(header.getKey(), header.getValue());
                    }
                }
                ordinary = remaining;
                fields.put(HEADERS, remaining);
            }
            if (String.valueOf(ordinary).contains(SECRET_REFERENCE)) {
                throw node.get(HEADERS)
                        .error("has a secret in an expression; move it to " + SECRET_HEADERS);
            }
            return secret;
        }

        private @Nullable Object constantOrSource(@Nullable Object value) {
            Template template = compile(HEADERS, value);
            return template.isConstant() ? template.evaluate(Map.of()) : value;
        }
    }

    /** Returns the origins of the upstream servers, or none if they depend on the request. */
    public List<String> origins() {
        if (!host.isConstant()) {
            return List.of();
        }
        var pool =
                new UpstreamPool(UpstreamPool.urlsOf(host.evaluate(Map.of())), List.of(), () -> 0);
        return pool.servers().stream().map(server -> server.origin).toList();
    }

    UpstreamClients.Key client() {
        return client;
    }

    ConfigReader connectionSource() {
        return connectionSource;
    }

    /**
     * Adds the values of its fields to the parameters of the action.
     *
     * @param bindings the path parameters, still percent-encoded
     * @throws EvaluationException if an expression fails
     * @throws IllegalArgumentException if a value could leave its place in the URL
     */
    @SuppressWarnings("NullAway") // JSON values may be null
    public void evaluate(
            Map<String, Object> variables,
            HttpRequest http,
            Map<String, String> bindings,
            Map<String, Object> params,
            DecodeBudget budget) {
        params.put(CLIENT, client);
        params.put(HOST, host.isConstant() ? host.evaluate(Map.of()) : host(variables, budget));
        params.put(QUERY, query(variables, budget));

        var request = new HashMap<Object, Object>(field(variables, REQUEST));
        var scope = new HashMap<>(variables);
        scope.put(REQUEST, request);
        params.put(HEADERS, headers(scope, request, http, budget));

        String rawPath = http.target().path();
        request.put(PATH, rawPath);
        if (hasCatchAll) {
            var exact = new HashMap<Object, Object>(field(request, "bindings"));
            exact.put(PATH, exactCatchAll(bindings.getOrDefault(PATH, ""), rawPath));
            request.put("bindings", exact);
        }
        params.put(PATH, path(scope, budget));
    }

    private static Map<?, ?> field(Map<?, ?> object, String name) {
        return object.get(name) instanceof Map<?, ?> map ? map : Map.of();
    }

    /** A value at the start is a whole URL, which {@code forward.hosts} restricts. */
    private String host(Map<String, Object> scope, DecodeBudget budget) {
        var url = new StringBuilder();
        for (Template.Part part : host.evaluateParts(scope, budget)) {
            boolean isInPath = url.indexOf("/", url.indexOf("://") + 3) >= 0;
            if (part.isLiteral() || url.isEmpty()) {
                url.append(part.text());
            } else if (isInPath) {
                url.append(UrlBuilder.segment(part.text(), allowsSlashes));
            } else if (AUTHORITY_PART.matcher(part.text()).matches()) {
                url.append(part.text());
            } else {
                throw new IllegalArgumentException("a value in the host is invalid");
            }
        }
        return url.toString();
    }

    private String path(Map<String, Object> scope, DecodeBudget budget) {
        var text = new StringBuilder();
        for (Template.Part part : path.evaluateParts(scope, budget)) {
            boolean isPath = pathVariables.containsAll(part.sources());
            text.append(isPath ? part.text() : UrlBuilder.segment(part.text(), allowsSlashes));
        }
        return text.toString();
    }

    private String query(Map<String, Object> scope, DecodeBudget budget) {
        var text = new StringBuilder();
        for (Template.Part part : query.evaluateParts(scope, budget)) {
            boolean isQuery = REQUEST_QUERY.containsAll(part.sources());
            text.append(isQuery ? part.text() : PercentEncoding.encode(part.text()));
        }
        return text.toString();
    }

    /** Restores the empty segments of a catch-all, such as a trailing slash. */
    private static String exactCatchAll(String matched, String rawPath) {
        if (matched.isEmpty()) {
            return matched;
        }
        int start = rawPath.length();
        for (int segments = PathPattern.split(matched).length; segments > 0; segments--) {
            while (rawPath.charAt(start - 1) == '/') {
                start--;
            }
            start = rawPath.lastIndexOf('/', start - 1) + 1;
        }
        return rawPath.substring(start);
    }

    /**
     * Evaluates the headers. Those of the client's connection are withheld beforehand, because
     * afterwards a client could remove a configured header by listing it in {@code connection}.
     */
    private @Nullable Object headers(
            Map<String, Object> scope,
            Map<Object, Object> request,
            HttpRequest http,
            DecodeBudget budget) {
        Map<?, ?> received = field(request, HEADERS);
        Set<String> hopByHop = HeaderBuilder.connectionOptions(http.headers());
        var copied = new LinkedHashMap<Object, Object>();
        var aliases = new HashMap<String, String>();
        var ambiguous = new HashSet<String>();
        for (String name : http.headers().keySet()) {
            if (hopByHop.contains(name) || HeaderBuilder.isConnectionHeader(name)) {
                continue;
            }
            String canonical = HeaderBuilder.canonicalName(name);
            if (canonical.equals(name)) {
                copied.put(name, received.get(name));
            } else if (received.containsKey(canonical) || aliases.put(canonical, name) != null) {
                ambiguous.add(canonical);
            }
        }
        aliases.keySet().removeAll(ambiguous);
        if (!aliases.isEmpty()) {
            // An alias such as x_user passes only if the template would pass x-user unchanged.
            var trial = new LinkedHashMap<>(copied);
            aliases.keySet().forEach(canonical -> trial.put(canonical, MARKER));
            request.put(HEADERS, new ReceivedHeaders(received, trial));
            Map<?, ?> passed =
                    headers.evaluate(scope, budget) instanceof Map<?, ?> map ? map : Map.of();
            aliases.keySet().removeIf(canonical -> !MARKER.equals(passed.get(canonical)));
            aliases.values().forEach(alias -> copied.put(alias, received.get(alias)));
        }
        request.put(HEADERS, new ReceivedHeaders(received, copied));
        Object result = headers.evaluate(scope, budget);
        Json.chargeOutput(result, budget);
        request.put(HEADERS, received);
        return result;
    }

    /** Lets a template read any header by name, but copy only some of them as a whole. */
    private static final class ReceivedHeaders extends AbstractMap<Object, Object> {
        private final Map<?, ?> readable;
        private final Map<Object, Object> copied;

        ReceivedHeaders(Map<?, ?> readable, Map<Object, Object> copied) {
            this.readable = readable;
            this.copied = copied;
        }

        @Override
        public @Nullable Object get(Object name) {
            return readable.get(name);
        }

        @Override
        public boolean containsKey(Object name) {
            return readable.containsKey(name);
        }

        @Override
        public Set<Entry<Object, Object>> entrySet() {
            return copied.entrySet();
        }
    }
}
