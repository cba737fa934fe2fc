package io.patchbay.migration;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.JsonValues;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Translates the transports of a Crossbar router into listeners, endpoints and static paths. */
final class CrossbarTransports {
    private static final int CROSSBAR_CACHE_TIMEOUT_S = 12 * 60 * 60;
    private static final int CROSSBAR_HSTS_MAX_AGE_S = 365 * 24 * 60 * 60;
    private static final int DEFAULT_MESSAGE_LIMIT = 1 << 24;

    /** The longest timeout, which stands for one that is turned off. */
    private static final String NO_TIMEOUT = "24d";

    private static final String UNREACHABLE =
            "Crossbar never routes a request to this path, so it was omitted. Move it to a path that is not below a websocket, publisher, caller or webhook service, and import again.";

    /** The services that handle all paths below their own, even those of other services. */
    private static final Set<String> LEAF_SERVICES =
            Set.of("websocket", "publisher", "caller", "webhook");

    /**
     * A WAMP service of one transport.
     *
     * @param webSockets the settings of its WebSocket paths; empty for other protocols
     */
    private record WampEndpoint(ConfigReader auth, List<Map<String, Object>> webSockets) {}

    private final Path nodeDirectory;
    private final CrossbarHttpBridge httpBridge;
    private final ImportResult result;

    /** The listener name and path prefix of each static directory that is not at the root. */
    private final List<String> staticPrefixes = new ArrayList<>();

    private final List<CrossbarListener> listeners = new ArrayList<>();
    private final Map<String, Integer> instanceCounts = new HashMap<>();

    private CrossbarTransports(
            Path nodeDirectory, CrossbarHttpBridge httpBridge, ImportResult result) {
        this.nodeDirectory = nodeDirectory;
        this.httpBridge = httpBridge;
        this.result = result;
    }

    /** Adds the configuration files to the result and returns the listeners that serve WAMP. */
    static List<CrossbarListener> translate(
            List<ConfigReader> transports,
            Path nodeDirectory,
            CrossbarHttpBridge httpBridge,
            ImportResult result) {
        var translator = new CrossbarTransports(nodeDirectory, httpBridge, result);
        transports.forEach(translator::transport);
        for (String feature : List.of("websocket", "rawsocket")) {
            result.feature(feature, translator.instanceCounts.containsKey("transport." + feature));
        }
        boolean hasLongPoll = translator.instanceCounts.containsKey("transport.longpoll");
        result.feature("http-transports", hasLongPoll);
        if (hasLongPoll) {
            result.settings("transport.sse").put("enabled", false);
        }
        return translator.listeners;
    }

    private void transport(ConfigReader transport) {
        transport.get("id");
        String type = transport.getString("type");
        if (!List.of("web", "websocket", "rawsocket", "universal").contains(type)) {
            result.report(
                    transport,
                    type.equals("mqtt")
                            ? "Patchbay is not an MQTT broker. Run a broker and bridge to it; see docs/guides/mqtt.md."
                            : "This transport type is not supported. Use WebSocket, RawSocket or long-poll.");
            return;
        }
        ConfigReader endpoint = transport.get("endpoint");
        if (!List.of("tcp", "unix").contains(endpoint.getString("type"))
                || endpoint.has("portrange")) {
            result.report(
                    transport,
                    "Only tcp endpoints with one port and unix endpoints are supported. Change the endpoint and import again.");
            return;
        }
        var endpoints = new ArrayList<WampEndpoint>();
        String listener;
        Map<String, Object> settings;
        if (type.equals("rawsocket")) {
            listener = "rawsocket-" + nextInstanceName("transport.rawsocket");
            settings = result.settings("transport." + listener);
            rawSocketLimit(transport.getSection("options"), settings);
            endpoints.add(wampEndpoint(transport, List.of()));
        } else {
            int number = instanceCounts.merge("http", 1, Integer::sum);
            String name = number == 1 ? "public" : "public" + number;
            listener = "http-" + name;
            settings = result.settings(listener);
            httpOptions(transport, settings);
            httpRoutes(transport, name, endpoints);
        }
        bind(endpoint, settings);
        addListeners(listener, endpoints);
    }

    private void rawSocketLimit(ConfigReader options, Map<String, Object> settings) {
        int limit = options.getInt("max_message_size", 0, 0, Integer.MAX_VALUE);
        if (limit == 0) {
            return;
        }
        int rounded = Integer.highestOneBit(Math.clamp(limit, 512, DEFAULT_MESSAGE_LIMIT) * 2 - 1);
        settings.put("message.limit", rounded + "B");
        if (rounded != limit) {
            result.report(
                    options.get("max_message_size"),
                    "The limit was rounded up to a power of two, of at most 16 MiB.");
        }
    }

    /** If the paths of a listener authenticate differently, gives each WebSocket its own name. */
    private void addListeners(String listener, List<WampEndpoint> endpoints) {
        boolean isUniform = endpoints.stream().map(it -> it.auth.value()).distinct().count() <= 1;
        for (WampEndpoint endpoint : endpoints) {
            String name =
                    isUniform || endpoint.webSockets.isEmpty()
                            ? listener
                            : listener + endpoint.webSockets.getFirst().get("path");
            if (!name.equals(listener)) {
                endpoint.webSockets.forEach(settings -> settings.put("listener.alias", name));
            }
            listeners.add(new CrossbarListener(name, endpoint.auth));
        }
    }

    private String nextInstanceName(String component) {
        int number = instanceCounts.merge(component, 1, Integer::sum);
        return number == 1 ? "default" : Integer.toString(number);
    }

    private Map<String, Object> newInstance(String component) {
        return result.settings(component + "-" + nextInstanceName(component));
    }

    private void bind(ConfigReader endpoint, Map<String, Object> settings) {
        if (endpoint.has("backlog")) {
            settings.put("backlog", endpoint.getInt("backlog", 1, Integer.MAX_VALUE));
        }
        if (endpoint.getString("type").equals("unix")) {
            settings.put("port", -1);
            settings.put("unix.path", path(endpoint.get("path")));
            settings.put("unix.permissions", "rw-rw-rw-");
            return;
        }
        String host = endpoint.getString("interface", "");
        if (host.isEmpty()) {
            host = endpoint.getInt("version", 4, 4, 6) == 6 ? "::" : "0.0.0.0";
        }
        settings.put("host", host);
        settings.put(
                "port",
                endpoint.get("port").value() instanceof String text && text.matches("\\$\\w+")
                        ? "$[env:" + text.substring(1) + "]"
                        : endpoint.getInt("port", 0, 65535));
        if (endpoint.has("tls")) {
            tls(endpoint.get("tls"), settings);
        }
    }

    private void tls(ConfigReader tls, Map<String, Object> settings) {
        TlsFiles.configure(settings, path(tls.get("certificate")), path(tls.get("key")), result);
        if (tls.has("ca_certificates")) {
            List<ConfigReader> authorities = tls.get("ca_certificates").items("an array");
            if (authorities.isEmpty()) {
                throw tls.invalid("ca_certificates", "at least one file");
            }
            settings.put("tls.client.auth", "need");
            settings.put("tls.client.ca.file", path(authorities.getFirst()));
            for (ConfigReader other : authorities.subList(1, authorities.size())) {
                result.report(
                        other,
                        "Only the first CA is trusted. Append this one to tls.client.ca.file.");
            }
        }
    }

    private Path path(ConfigReader value) {
        return nodeDirectory.resolve(value.asString()).normalize();
    }

    private static void httpOptions(ConfigReader transport, Map<String, Object> settings) {
        settings.put("allowed.hosts", "*");
        settings.put("header.x.frame.options", "");
        ConfigReader options = transport.getSection("options");
        int maxAge = options.getInt("hsts_max_age", 0, 0, 10 * CROSSBAR_HSTS_MAX_AGE_S);
        if (options.getBoolean("hsts", false)) {
            settings.put(
                    "header.strict.transport.security",
                    (maxAge == 0 ? CROSSBAR_HSTS_MAX_AGE_S : maxAge) + "s");
        }
    }

    private void httpRoutes(ConfigReader transport, String listener, List<WampEndpoint> endpoints) {
        switch (transport.getString("type")) {
            case "websocket" -> webSocket(transport, listener, "/", true, endpoints);
            case "web" -> services(transport.get("paths"), listener, "", endpoints);
            default -> {
                for (var path : Documents.fields(transport.get("websocket")).entrySet()) {
                    path.getValue().get("type");
                    universalWebSocket(path.getValue(), listener, path.getKey(), endpoints);
                }
                transport.getSection("web").get("type");
                services(transport.getSection("web").get("paths"), listener, "", endpoints);
                if (transport.has("rawsocket")) {
                    result.report(
                            transport.get("rawsocket"),
                            "RawSocket cannot share a port with HTTP. Move it to a rawsocket transport with its own port and import again.");
                }
            }
        }
    }

    /** A universal transport selects a WebSocket by the first segment of the request path. */
    private void universalWebSocket(
            ConfigReader service, String listener, String segment, List<WampEndpoint> endpoints) {
        if (segment.contains("/")) {
            result.report(service, UNREACHABLE);
        } else if (segment.isEmpty()) {
            webSocket(service, listener, "/", false, endpoints);
        } else {
            webSocket(service, listener, "/" + segment, true, endpoints);
        }
    }

    private static String join(String parent, String name) {
        return (parent + "/" + name).replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
    }

    private void services(
            ConfigReader paths, String listener, String parent, List<WampEndpoint> endpoints) {
        Map<String, ConfigReader> services = Documents.fields(paths);
        ConfigReader root = services.remove("/");
        if (root != null) {
            service(root, listener, join(parent, ""), endpoints);
        }
        if (root != null && LEAF_SERVICES.contains(root.getString("type"))) {
            services.values().forEach(service -> result.report(service, UNREACHABLE));
        } else {
            services.forEach(
                    (name, service) -> service(service, listener, join(parent, name), endpoints));
        }
    }

    private void service(
            ConfigReader service, String listener, String path, List<WampEndpoint> endpoints) {
        String type = service.getString("type");
        switch (type) {
            case "websocket" -> webSocket(service, listener, path, true, endpoints);
            case "static" -> staticFiles(service, listener, path);
            case "path" -> services(service.get("paths"), listener, path, endpoints);
            case "longpoll" -> longPoll(service, listener, path, endpoints);
            case "publisher", "caller" -> gatewayApi(service, listener, path);
            default -> result.report(service, adviceForService(type));
        }
    }

    private void gatewayApi(ConfigReader service, String listener, String path) {
        if (staticPrefixes.stream().anyMatch((listener + path)::startsWith)) {
            result.report(
                    service,
                    "A static directory that is not at / takes precedence over gateway APIs, so this service was omitted. Move one of them and import again.");
        } else {
            httpBridge.translate(service, listener, path);
        }
    }

    private static String adviceForService(String type) {
        return switch (type) {
            case "webhook" ->
                    "Webhooks are not translated. Declare an API with a wamp_publish action in etc/apis.json; see docs/guides/gateway.md.";
            case "json", "redirect", "reverseproxy" ->
                    "Declare this path as an API with a static or forward action in etc/apis.json; see docs/guides/gateway.md.";
            case "archive" ->
                    "Archives are not served. Unpack this one and serve the directory; see docs/guides/http.md.";
            case "nodeinfo" ->
                    "There is no node information page. Use /ready and /metrics on the admin listener.";
            default ->
                    "This web service is not supported. Run it in a separate web server, and forward to it with the gateway if it needs the same port; see docs/guides/gateway.md.";
        };
    }

    private void longPoll(
            ConfigReader service, String listener, String path, List<WampEndpoint> endpoints) {
        Object auth = service.value("auth");
        if (endpoints.stream()
                .anyMatch(
                        it -> it.webSockets.isEmpty() && !Objects.equals(it.auth.value(), auth))) {
            result.report(
                    service,
                    "The long-poll paths of one listener cannot authenticate differently, so this one was omitted. Move it to its own transport and import again.");
            return;
        }
        Map<String, Object> settings = newInstance("transport.longpoll");
        settings.putAll(JsonValues.object("listener", listener, "path", path));
        settings.put("origins", "*");
        ConfigReader options = service.getSection("options");
        settings.put("poll.timeout", timeout(options, "request_timeout", 10, "s"));
        settings.put("reconnect.timeout", timeout(options, "session_timeout", 30, "s"));
        endpoints.add(wampEndpoint(service, List.of()));
    }

    private void staticFiles(ConfigReader service, String listener, String path) {
        if (!service.has("directory")) {
            result.report(
                    service,
                    "Files in Python packages are not served. Copy them to a directory and serve that; see docs/guides/http.md.");
            return;
        }
        ConfigReader options = service.getSection("options");
        Map<String, Object> settings = newInstance("staticfiles");
        settings.putAll(JsonValues.object("listener", listener, "path", path));
        settings.put("directory", path(service.get("directory")));
        if (!path.equals("/")) {
            staticPrefixes.add(listener + path + "/");
        }
        result.report(
                service.path(),
                "Dot files and links out of the directory are not served, and only index.html is an index file. Rename or copy such files.");
        if (options.getBoolean("allow_cross_origin", true)) {
            result.report(
                    service.path(),
                    "Static files have no CORS headers, which Crossbar sends by default. If pages of other origins fetch them, add the headers in a reverse proxy.");
        }
        int defaultTimeout =
                options.value() instanceof Map<?, ?> map && map.containsKey("cache_timeout")
                        ? 0
                        : CROSSBAR_CACHE_TIMEOUT_S;
        settings.put(
                "cache.max.age",
                options.getInt("cache_timeout", defaultTimeout, 0, Integer.MAX_VALUE) + "s");
        options.findString("default_file").ifPresent(file -> settings.put("fallback.file", file));
        if (options.has("mime_types")) {
            settings.put(
                    "content.types",
                    options.get("mime_types").asMap().entrySet().stream()
                            .map(type -> type.getKey().replace(".", "") + "=" + type.getValue())
                            .collect(Collectors.joining(", ")));
        }
        if (options.getBoolean("enable_directory_listing", false)) {
            result.report(
                    options.get("enable_directory_listing"),
                    "Directory listings are not supported. Add an index.html.");
        }
    }

    private void webSocket(
            ConfigReader service,
            String listener,
            String path,
            boolean includesSubpaths,
            List<WampEndpoint> endpoints) {
        Map<String, Object> settings = webSocketSettings(service.getSection("options"));
        settings.put("listener", listener);
        String component = "transport.websocket-" + nextInstanceName("transport.websocket");
        var paths = JsonValues.object(component, path);
        if (includesSubpaths) {
            paths.put(component + "-subpaths", join(path, "*"));
        }
        var instances = new ArrayList<Map<String, Object>>();
        paths.forEach(
                (name, pattern) -> {
                    Map<String, Object> instance = result.settings(name);
                    instance.put("path", pattern);
                    instance.putAll(settings);
                    instances.add(instance);
                });
        endpoints.add(wampEndpoint(service, instances));
    }

    /** Crossbar neither pings nor compresses unless it is told to. */
    private Map<String, Object> webSocketSettings(ConfigReader options) {
        var settings = JsonValues.object("origins", origins(options));
        int pingInterval = options.getInt("auto_ping_interval", 0, 0, Integer.MAX_VALUE);
        settings.put("ping.interval", Documents.duration(pingInterval));
        settings.put("ping.timeout", timeout(options, "auto_ping_timeout", 0, "ms"));
        ConfigReader compression = options.getSection("compression");
        compression.getSection("deflate"); // its parameters are reported
        settings.put("compression", compression.has("deflate"));
        int messageLimit = sizeLimit(options, "max_message_size", DEFAULT_MESSAGE_LIMIT);
        settings.put("message.limit", messageLimit + "B");
        return settings;
    }

    /** Reads a timeout, which 0 turns off. */
    private static String timeout(ConfigReader options, String key, int byDefault, String unit) {
        int value = options.getInt(key, byDefault, 0, Integer.MAX_VALUE);
        return value == 0 ? NO_TIMEOUT : value + unit;
    }

    private static int sizeLimit(ConfigReader options, String key, int byDefault) {
        int bytes = options.getInt(key, 0, 0, 1 << 30);
        return bytes == 0 ? byDefault : Math.max(bytes, 128);
    }

    /** Crossbar matches its patterns against the origin with an explicit port. */
    private String origins(ConfigReader options) {
        var origins = new LinkedHashSet<String>();
        if (!options.has("allowed_origins")) {
            origins.add("*://*");
        }
        for (ConfigReader item : Documents.items(options, "allowed_origins")) {
            String pattern = item.asString().replaceFirst("^\\*(?![^/]*://)", "*://*");
            if (pattern.matches("[a-z*]+://[^/@\\s,]*(\\*|:\\d+)")) {
                origins.add(pattern);
                origins.add(
                        pattern.replaceFirst(
                                "^(http://.*):80$|^(https://.*):443$|^(.*):\\*$", "$1$2$3"));
            } else {
                result.report(
                        item,
                        "This origin lacks a scheme or port and was omitted. Add it to origins in the WebSocket settings if it should be allowed.");
            }
        }
        if (options.getBoolean("allow_null_origin", true)) {
            origins.add("null");
        }
        return String.join(", ", origins);
    }

    private WampEndpoint wampEndpoint(ConfigReader service, List<Map<String, Object>> webSockets) {
        if (!service.has("serializers")) {
            result.feature("ubjson", true);
            result.report(
                    service.path(),
                    "Crossbar also accepts FlatBuffers by default. Clients that use it must change to CBOR or MessagePack.");
        } else {
            List<String> serializers = service.getStringList("serializers");
            if (serializers.contains("ubjson")) {
                result.feature("ubjson", true);
            }
            if (serializers.contains("flatbuffers")) {
                result.report(
                        service.get("serializers"),
                        "FlatBuffers is not supported. Use CBOR or MessagePack.");
            }
            result.report(
                    service.get("serializers"),
                    "Serializers are enabled for all listeners together. Disable unwanted ones in etc/features.properties.");
        }
        return new WampEndpoint(service.get("auth"), webSockets);
    }
}
