package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.testsupport.TestPeer;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Points each user of the outbound layer at a TLS port, and makes it connect. */
final class OutboundUsers implements AutoCloseable {
    private static final String REALM = "com.outbound";
    private static final String VALUE = "{{event.args |> head}}";

    enum User {
        WEBHOOK,
        FORWARD,
        RPC_GATEWAY,
        SCHEMA_REGISTRY,
        JWT_ISSUER,
        OPENID_PROVIDER,
        KAFKA,
        MQTT,
        RELAY;

        boolean sendsHeaders() {
            return this != KAFKA && this != RELAY;
        }
    }

    interface Use {
        Object apply(String value) throws Exception;
    }

    /** A configured user. Its label is a part of the name of its connection. */
    final class Running implements AutoCloseable {
        private final int logOffset = process.log().length();
        private final String label;
        private final Use use;
        private final AutoCloseable removal;

        private Running(String label, Use use, AutoCloseable removal) {
            this.label = label;
            this.use = use;
            this.removal = removal;
        }

        String label() {
            return label;
        }

        /** Passes a client's value, and returns the status and the log that an operator sees. */
        String use(String value) throws Exception {
            return use.apply(value) + "\n" + process.log().substring(logOffset);
        }

        @Override
        public void close() throws Exception {
            removal.close();
        }
    }

    private final RouterProcess process;
    private final Caller admin;
    private final Client client;
    private final HttpClient http = HttpClient.newHttpClient();
    private int count;

    OutboundUsers(ManagedRouter router) throws IOException {
        process = router.process();
        for (String bundle : List.of("kafka", "mqtt", "avro")) {
            process.deploy("io.patchbay.bridge." + bundle);
        }
        admin = router.admin();
        List<String> methods = List.of("anonymous", "jwt", "cookie");
        admin.result(
                "bondy.realm.create",
                Map.of(
                        "uri",
                        REALM,
                        "authmethods",
                        methods,
                        "sources",
                        methods.stream()
                                .map(
                                        it ->
                                                Map.of(
                                                        "usernames",
                                                        it.equals("anonymous")
                                                                ? List.of(it)
                                                                : "all",
                                                        "authmethod",
                                                        it,
                                                        "cidr",
                                                        "127.0.0.0/8"))
                                .toList(),
                        "grants",
                        List.of(
                                Map.of(
                                        "roles",
                                        List.of("anonymous"),
                                        "uri",
                                        "",
                                        "match",
                                        "prefix",
                                        "permissions",
                                        List.of("wamp.call", "wamp.publish")))));
        client = hello("anonymous");
        client.receive();
        for (User user : List.of(User.KAFKA, User.MQTT)) {
            try (TestPeer peer = TestPeer.http()) {
                Map<String, Object> invalid = link(user, "probe", peer, Map.of("proxy", "invalid"));
                eventually()
                        .until(
                                () ->
                                        admin.call("bondy.bridge.link.test", invalid)
                                                .toString()
                                                .contains("/proxy"));
            }
        }
    }

    private Client hello(String method) throws IOException {
        int port = process.port("rawsocket-default");
        Client joining =
                Client.wrap(RawSocketClientConnection.connect(port, Format.JSON), Format.JSON);
        Map<String, Object> roles = Map.of("caller", Map.of(), "publisher", Map.of());
        joining.send(Wamp.HELLO, REALM, Map.of("roles", roles, "authmethods", List.of(method)));
        return joining;
    }

    private static Map<String, Object> with(Map<String, ?> settings, Map<String, ?> more) {
        var all = new HashMap<String, Object>(settings);
        all.putAll(more);
        return all;
    }

    private static String url(TestPeer peer) {
        return "https://localhost:" + peer.port();
    }

    static Map<String, Object> link(
            User user, String name, TestPeer peer, Map<String, ?> settings) {
        Map<String, ?> own =
                switch (user) {
                    case KAFKA ->
                            Map.of(
                                    "connector",
                                    "kafka",
                                    "endpoints",
                                    "localhost:" + peer.port(),
                                    "tls",
                                    true);
                    case MQTT ->
                            Map.of(
                                    "connector",
                                    "mqtt",
                                    "endpoint",
                                    "wss://localhost:" + peer.port());
                    default -> Map.of("connector", "http", "url", url(peer));
                };
        return with(with(settings, own), Map.of("name", name));
    }

    Running start(User user, TestPeer peer, Map<String, Object> settings) throws Exception {
        String name = "user" + ++count;
        return switch (user) {
            case WEBHOOK ->
                    mapping(
                            name,
                            name,
                            link(user, name, peer, settings),
                            Map.of("topic", "items/" + VALUE));
            case SCHEMA_REGISTRY -> registry(name, peer, settings);
            case FORWARD -> forward(name, peer, settings);
            case RPC_GATEWAY -> service(name, peer, settings);
            case JWT_ISSUER -> issuer(name, peer, settings);
            case OPENID_PROVIDER -> provider(name, peer, settings);
            case KAFKA, MQTT -> broker(name, link(user, name, peer, settings));
            case RELAY -> relay(name, peer, settings);
        };
    }

    private Running broker(String name, Map<String, Object> link) throws IOException {
        var running =
                new Running(
                        name,
                        value -> admin.result("bondy.bridge.link.get", name),
                        () -> admin.result("bondy.bridge.link.remove", name));
        admin.result("bondy.bridge.link.add", link);
        return running;
    }

    private Running mapping(
            String name, String label, Map<String, Object> link, Map<String, Object> action)
            throws IOException {
        Running broker = broker(name, link);
        admin.result(
                "bondy.bridge.add",
                Map.of(
                        "name", name,
                        "link", name,
                        "match", Map.of("realm", REALM, "topic", name),
                        "retry", Map.of("min", "100ms", "max", "200ms"),
                        "action", action));
        return new Running(
                label,
                value -> {
                    client.request(Wamp.PUBLISH, Map.of("acknowledge", true), name, List.of(value));
                    client.receive();
                    return admin.result("bondy.bridge.status", name);
                },
                () -> {
                    admin.result("bondy.bridge.remove", name);
                    broker.close();
                });
    }

    /** No record is ever encoded, so the link is not used. The topic selects the subject. */
    private Running registry(String name, TestPeer peer, Map<String, Object> settings)
            throws IOException {
        Map<String, Object> encoding =
                Map.of("type", "avro", "registry", with(settings, Map.of("url", url(peer))));
        return mapping(
                name,
                url(peer),
                link(User.WEBHOOK, name, peer, Map.of()),
                Map.of("topic", VALUE, "options", Map.of("encoding", encoding)));
    }

    private Running forward(String name, TestPeer peer, Map<String, Object> settings)
            throws IOException {
        Map<String, Object> action =
                with(
                        settings,
                        Map.of(
                                "type", "forward",
                                "host", url(peer),
                                "path", "/items/{{request.query_params.id}}",
                                "query_string", ""));
        Map<String, Object> paths = Map.of("/" + name, Map.of("get", Map.of("action", action)));
        admin.result(
                "bondy.http_gateway.api.load",
                Map.of(
                        "id",
                        name,
                        "realm_uri",
                        REALM,
                        "versions",
                        Map.of("1", Map.of("base_path", "/", "paths", paths))));
        return new Running(
                name,
                value -> get("/" + name + "?id=" + URLEncoder.encode(value, UTF_8)),
                () -> admin.result("bondy.http_gateway.api.delete", name));
    }

    private String get(String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + process.port("http-public") + path);
        return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
    }

    private Running service(String name, TestPeer peer, Map<String, Object> settings)
            throws IOException {
        Map<String, Object> procedure =
                Map.of("realm", REALM, "uri", name, "path", "/items/{{id}}");
        admin.result(
                "bondy.rpc_gateway.service.load",
                name,
                with(
                        settings,
                        Map.of(
                                "base_url",
                                url(peer),
                                "retries",
                                0,
                                "procedures",
                                Map.of("get", procedure))));
        return new Running(
                name,
                value -> {
                    client.request(Wamp.CALL, Map.of(), name, List.of(), Map.of("id", value));
                    return client.receive();
                },
                () -> admin.result("bondy.rpc_gateway.service.delete", name));
    }

    private Running issuer(String name, TestPeer peer, Map<String, Object> settings)
            throws IOException {
        var lines =
                new StringBuilder(
                        "issuer = %s\naudience = a\nrealms = %s\n".formatted(url(peer), REALM));
        lines.append("jwks.rate.limit.interval = 1s\ntimeout = 30s\n");
        settings.forEach(
                (key, value) -> {
                    if (value instanceof Map<?, ?> section) {
                        section.forEach(
                                (field, text) ->
                                        lines.append(key + "." + field + " = " + text + "\n"));
                    } else {
                        lines.append(key + " = " + value + "\n");
                    }
                });
        Path file = process.etc("io.patchbay.auth.jwt-" + name + ".cfg");
        Files.writeString(file, lines);
        String token =
                encode("{\"alg\":\"RS256\"}")
                        + "."
                        + encode("{\"iss\":\"" + url(peer) + "\"}")
                        + ".AAAA";
        return new Running(
                "(" + name + "|" + url(peer) + ")",
                value -> {
                    try (Client joining = hello("jwt")) {
                        if ((long) joining.receive().getFirst() == Wamp.CHALLENGE) {
                            joining.send(Wamp.AUTHENTICATE, token, Map.of());
                            joining.receive();
                        }
                    }
                    return process.problems("issuer_unavailable");
                },
                () -> Files.delete(file));
    }

    private static String encode(String json) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(UTF_8));
    }

    private Running provider(String name, TestPeer peer, Map<String, Object> settings)
            throws IOException {
        Path endpoints = process.etc("io.patchbay.identity.endpoints-outbound.cfg");
        if (!Files.exists(endpoints)) {
            Files.writeString(
                    endpoints, "realm = " + REALM + "\ntype = oidc\nbase.path = /login\n");
        }
        setProviders(Map.of(name, with(settings, Map.of("issuer", url(peer), "client_id", "a"))));
        return new Running(
                "(" + name + "|" + url(peer) + ")",
                value -> get("/login/oidc/login?provider=" + name),
                () -> setProviders(Map.of()));
    }

    private void setProviders(Map<String, Object> providers) throws IOException {
        admin.result(
                "bondy.realm.update", REALM, Map.of("info", Map.of("oidc_providers", providers)));
    }

    private Running relay(String name, TestPeer peer, Map<String, Object> settings)
            throws IOException {
        admin.result(
                "bondy.router.bridge.add",
                with(
                        settings,
                        Map.of(
                                "name",
                                name,
                                "enabled",
                                true,
                                "endpoint",
                                "localhost:" + peer.port(),
                                "transport",
                                "tls",
                                "reconnect",
                                Map.of("backoff_min", "200ms", "backoff_max", "500ms"),
                                "realms",
                                List.of(Map.of("uri", REALM)))));
        return new Running(
                name,
                value -> process.problems("relay_down"),
                () -> {
                    admin.call("bondy.router.bridge.stop", name);
                    admin.result("bondy.router.bridge.remove", name);
                });
    }

    @Override
    public void close() throws IOException {
        http.shutdownNow();
        client.close();
        admin.close();
    }
}
