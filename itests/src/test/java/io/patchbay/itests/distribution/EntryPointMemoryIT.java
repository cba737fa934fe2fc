package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.distribution.Flood.Peer;
import io.patchbay.json.Json;
import io.patchbay.reference.DeclaredOperations;
import io.patchbay.testsupport.ExpensiveValue;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Sends expensive values through each way into a router other than a WAMP socket, keeps the work
 * waiting, and compares the growth of the live heap with the bytes that were charged. The core's
 * {@code HeapAccountingIT} does the same for messages, meta procedures and other nodes.
 */
@Timeout(120)
@Tag("load")
class EntryPointMemoryIT {
    private static final int REQUESTS = 16;

    /** Covers allowances, caches, and buffers that have grown. */
    private static final long SLACK_BYTES = 1 << 20;

    private static final String REALM =
            """
            {"uri": "noisy", "authmethods": ["anonymous", "password", "oauth2", "ticket"],
             "dynamic_authenticators": {"ticket": "wait.login"},
             "groups": [{"name": "api_clients"}],
             "users": [{"username": "%s", "password": "%s", "groups": ["api_clients"]}],
             "sources": [{"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
                         {"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"},
                         {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"},
                         {"usernames": "all", "authmethod": "oauth2", "cidr": "127.0.0.0/8"}],
             "grants": [{"roles": ["anonymous", "all"], "uri": "", "match": "prefix", "permissions":
                         ["wamp.register", "wamp.call", "wamp.subscribe", "wamp.publish"]}]}
            """;
    private static final String API =
            """
            {"id": "memory", "realm_uri": "noisy", "defaults": {"security": {"type": "basic"}},
             "versions": {"1": {"base_path": "/api", "paths": {
               "/call": {"post": {"action": {"type": "wamp_call", "procedure": "wait.call",
                                             "args": ["{{request.body}}"]}}},
               "/forward": {"post": {"request_schema": {"type": "object"},
                                     "action": {"type": "forward", "host": "%s", "path": "/"}}}}}}}
            """;
    private static final String CONTRACT =
            """
            {"id": "tools", "realm": "noisy", "entries": [{"kind": "procedure", "uri": "wait.call"}]}
            """;
    private static final String RPC_GATEWAY =
            """
            services.s.base_url = %s
            services.s.procedures.p.uri = upstream
            services.s.procedures.p.realm = noisy
            services.s.procedures.p.method = post
            """;
    private static final String OUTBOUND =
            """
            {"name": "%1$s", "link": "%2$s", "match": {"realm": "noisy", "topic": "%1$s"},
             "delivery": "%3$s", "action": {"topic": "%1$s", "value": "{{event.args |> head}}"}}
            """;
    private static final String INBOUND =
            """
            {"name": "%1$s-in", "link": "mqtt-in", "from": {"topics": "%1$s"},
             "action": {"type": "wamp_call", "realm": "noisy", "procedure": "wait.call"}}
            """;

    private static final Semaphore UPSTREAM_REQUESTS = new Semaphore(0);
    private static final Queue<HttpExchange> UNANSWERED = new ConcurrentLinkedQueue<>();

    @TempDir private static Path folder;
    private static RouterProcess router;
    private static RouterJvm jvm;
    private static AdminClient admin;
    private static HttpServer upstream;
    private static MqttBroker mqtt;
    private static int mappings;

    private Flood flood;
    private double idleBytes;

    /** Never answers. */
    private Peer callee;

    /** Sends one JSON value, and returns once the router has received it. */
    private interface Sender {
        void send(String value) throws Exception;
    }

    enum EntryPoint {
        LOGIN,
        ABANDONED_LOGIN,
        LONG_POLL,
        SSE,
        GATEWAY_CALL,
        GATEWAY_FORWARD,
        RPC_GATEWAY,
        MCP,
        DURABLE_BRIDGE,
        MEMORY_BRIDGE,
        INBOUND_BRIDGE
    }

    @BeforeAll
    static void start() throws Exception {
        upstream = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        upstream.createContext("/", EntryPointMemoryIT::onUpstreamRequest);
        upstream.start();
        String url = "http://127.0.0.1:" + upstream.getAddress().getPort();
        TestCertificate identity = TestCertificate.create(folder, "localhost");
        mqtt =
                MqttBroker.start(
                        MqttBroker.Kind.MOSQUITTO, folder, identity.certificate(), identity.key());
        router =
                RouterProcess.in(folder)
                        .withEnv("PATCHBAY_ADMIN_PASSWORD", AdminClient.PASSWORD)
                        .withFeature("mcp", true);
        router.withJvmOptions(RouterJvm.OPTIONS.toArray(String[]::new))
                .withConfig("io.patchbay.security.cfg", "dynamic.timeout = 1h\n")
                .withConfig("io.patchbay.gateway.outbound.cfg", RPC_GATEWAY.formatted(url))
                .withConfig(
                        "io.patchbay.identity.endpoints-noisy.cfg",
                        "realm = noisy\nbase.path = /auth\n")
                .withConfig(
                        "io.patchbay.mcp-noisy.cfg",
                        "realm = noisy\nurl = https://h/mcp\nauthorization.servers = https://h/auth\nuser.sessions.max = 100\n");
        router.deploy("io.patchbay.bridge.mqtt");
        router.start();
        jvm = new RouterJvm(router);
        admin = AdminClient.of(router);
        RouterProcess.eventually().until(() -> admin.send("GET", "/api_specs").statusCode() == 200);
        post("/realms", REALM.formatted(OverloadScenario.USER, OverloadScenario.PASSWORD));
        post("/api_specs", API.formatted(url));
        post("/interfaces", CONTRACT);
        admin.sendOk(
                "POST",
                "/bridge_links",
                Map.of("name", "webhook", "connector", "http", "url", url));
        for (String link : List.of("mqtt-in", "mqtt-out")) {
            admin.sendOk(
                    "POST",
                    "/bridge_links",
                    Map.of(
                            "name",
                            link,
                            "connector",
                            "mqtt",
                            "endpoint",
                            "127.0.0.1:" + mqtt.port()));
            router.awaitLog("Link " + link + " is open");
        }
    }

    private static void onUpstreamRequest(HttpExchange exchange) {
        UNANSWERED.add(exchange);
        boolean isWebhook = exchange.getRequestHeaders().containsKey("webhook-id");
        if (!isWebhook) {
            UPSTREAM_REQUESTS.release();
        }
    }

    private static void post(String path, String json) throws Exception {
        admin.sendOk("POST", path, Json.read(json.getBytes(UTF_8)));
    }

    @AfterAll
    static void stop() throws IOException {
        try (MqttBroker broker = mqtt;
                RouterProcess process = router;
                RouterJvm attached = jvm) {
            upstream.stop(0);
        }
    }

    @BeforeEach
    void connect() throws Exception {
        idleBytes = router.metric("patchbay_memory_bytes");
        flood = new Flood(List.of(router), "noisy");
        callee = flood.join();
        for (String procedure : List.of("wait.call", "wait.login")) {
            RouterProcess.eventually()
                    .until(() -> callee.ask("[64,1,{},\"" + procedure + "\"]").startsWith("[65,"));
        }
    }

    /** Memory that is freed during the next test would distort its result. */
    @AfterEach
    void disconnect() throws Exception {
        callAndWait(flood.join(), "wamp.session.kill_all", "[]");
        flood.close();
        RouterProcess.eventually()
                .until(
                        () -> {
                            while (!UNANSWERED.isEmpty()) {
                                UNANSWERED.remove().close();
                            }
                            return router.metric("patchbay_memory_bytes")
                                    < idleBytes + SLACK_BYTES / 2;
                        });
    }

    static Stream<Arguments> entryPoints() {
        return Stream.of(EntryPoint.values())
                .flatMap(
                        entry ->
                                Stream.of(
                                                ExpensiveValue.NESTED_LISTS,
                                                ExpensiveValue.MANY_KEYS,
                                                ExpensiveValue.ESCAPED_TEXT)
                                        .map(value -> Arguments.of(entry, value)));
    }

    @ParameterizedTest
    @MethodSource("entryPoints")
    void chargesWhatARequestRetains(EntryPoint entry, ExpensiveValue value) throws Exception {
        Sender sender =
                switch (entry) {
                    case LOGIN -> this::startLogin;
                    case ABANDONED_LOGIN -> json -> startLogin(json).close();
                    case LONG_POLL -> json -> callOverHttp("longpoll", "wamp.2.json", json);
                    case SSE -> json -> callOverHttp("sse", "wamp.2.json.sse", json);
                    case GATEWAY_CALL ->
                            json -> {
                                postToGateway("/api/call", json);
                                awaitInvocation();
                            };
                    case GATEWAY_FORWARD ->
                            json -> {
                                postToGateway("/api/forward", json);
                                UPSTREAM_REQUESTS.acquire();
                            };
                    case RPC_GATEWAY ->
                            json -> {
                                flood.join().write(Flood.frame(call("upstream", json)));
                                UPSTREAM_REQUESTS.acquire();
                            };
                    case MCP -> mcpCaller();
                    case DURABLE_BRIDGE -> publisher(addOutbound("webhook", "at_least_once"));
                    case MEMORY_BRIDGE -> publisher(addOutbound("webhook", "at_most_once"));
                    case INBOUND_BRIDGE -> brokerPublisher();
                };
        measure(sender, json(value.create()));
    }

    private Peer startLogin(String value) throws IOException {
        long id = flood.nextId();
        Peer peer = flood.rawSocketFrom(id);
        String hello =
                "[1,\"noisy\",{\"roles\":{\"caller\":{}},\"authmethods\":[\"ticket\"],\"authid\":\"%s\",\"authextra\":{\"x\":%s}}]";
        assertThat(peer.ask(hello.formatted(UUID.randomUUID(), value))).startsWith("[4,");
        peer.write(Flood.frame("[5,\"ticket\",{\"x\":" + value + "}]"));
        awaitInvocation();
        return peer;
    }

    private void awaitInvocation() throws IOException {
        while (!callee.read().startsWith("[68,")) {
            // Skips the interrupts of abandoned calls.
        }
    }

    private static String call(String procedure, String value) {
        return "[48,1,{\"_x\":%2$s},\"%1$s\",[],{\"x\":%2$s}]".formatted(procedure, value);
    }

    private void callOverHttp(String type, String protocol, String value) throws IOException {
        Peer peer = flood.http();
        String id = OverloadScenario.openTransport(peer, type, protocol);
        OverloadScenario.post(peer, id + "/send", flood.hello());
        OverloadScenario.post(peer, id + "/send", call("wait.call", value));
        awaitInvocation();
    }

    private void postToGateway(String path, String value) throws IOException {
        String body = "{\"x\":" + value + "}";
        flood.http().write(OverloadScenario.request("POST " + path, body.length()) + body);
    }

    private Sender mcpCaller() throws IOException {
        String form = "grant_type=client_credentials";
        Peer login = flood.http();
        login.write(
                OverloadScenario.request("POST /auth/oauth/token", form.length())
                                .replace("application/json", "application/x-www-form-urlencoded")
                        + form);
        String token = login.readUntil("}").replaceAll("(?s).*\"access_token\":\"([^\"]*).*", "$1");
        String authorization = "authorization: Bearer " + token;
        String client =
                json(
                        Map.of(
                                "protocolVersion",
                                "2025-06-18",
                                "capabilities",
                                Map.of(),
                                "clientInfo",
                                Map.of("name", "test", "version", "1")));
        return value -> {
            String head =
                    postToMcp(
                                    authorization,
                                    "initialize",
                                    client.replace(
                                            "\"capabilities\":{}",
                                            "\"capabilities\":{\"experimental\":{\"x\":"
                                                    + value
                                                    + "}}"))
                            .readUntil("\r\n\r\n");
            assertThat(head).startsWith("HTTP/1.1 200");
            String session = head.replaceAll("(?si).*(\r\nmcp-session-id: \\S*).*", "$1");
            postToMcp(
                    authorization + session,
                    "tools/call",
                    "{\"name\":\"wait.call\",\"_meta\":{\"x\":%1$s},\"arguments\":{\"x\":%1$s}}"
                            .formatted(value));
            awaitInvocation();
        };
    }

    private Peer postToMcp(String headers, String method, String params) throws IOException {
        String body =
                "{\"jsonrpc\":\"2.0\",\"id\":%d,\"method\":\"%s\",\"params\":%s}"
                        .formatted(flood.nextId(), method, params);
        Peer peer = flood.http();
        peer.write(
                OverloadScenario.request("POST /mcp", body.length())
                                .replaceFirst(
                                        "authorization: .*",
                                        headers + "\r\naccept: application/json, text/event-stream")
                        + body);
        return peer;
    }

    /** Returns the topic of a new mapping. */
    private String addOutbound(String link, String delivery) throws Exception {
        String name = "m" + ++mappings;
        addMapping(name, OUTBOUND.formatted(name, link, delivery));
        return name;
    }

    private void addMapping(String name, String json) throws Exception {
        post("/bridges", json);
        flood.onClose(() -> admin.sendOk("DELETE", "/bridges/" + name));
    }

    private Sender publisher(String topic) throws IOException {
        Peer peer = flood.join();
        return value ->
                assertThat(
                                peer.ask(
                                        "[16,1,{\"acknowledge\":true,\"_x\":%2$s},\"%1$s\",[%2$s]]"
                                                .formatted(topic, value)))
                        .startsWith("[17,");
    }

    private Sender brokerPublisher() throws Exception {
        String topic = addOutbound("mqtt-out", "at_least_once");
        addMapping(topic + "-in", INBOUND.formatted(topic));
        Sender publisher = publisher(topic);
        Callable<Double> received =
                () -> router.metric("patchbay_bridge_received_total\\{.*\"" + topic + "-in\".*}");
        RouterProcess.eventually()
                .until(
                        () -> {
                            publisher.send("0");
                            return received.call() > 0;
                        });
        return value -> {
            double before = received.call();
            publisher.send(value);
            RouterProcess.eventually().until(() -> received.call() > before);
        };
    }

    /** The other operations refuse a tenant before they read its arguments. */
    static Stream<Named<ManagementOperation>> tenantOperations() {
        return DeclaredOperations.ALL.stream()
                .filter(operation -> operation.scope() != ManagementOperation.Scope.MASTER)
                .map(operation -> Named.of(operation.name(), operation));
    }

    /** Calls that change records wait with their decoded arguments. */
    @ParameterizedTest
    @MethodSource("tenantOperations")
    void chargesWhatAManagementCallRetains(ManagementOperation operation) throws Exception {
        String args =
                json(
                        operation.parameters(Parameter.Kind.REQUIRED).stream()
                                .map(parameter -> sampleOf(parameter.type()))
                                .toList());
        measureWhileSuspended(
                "patchbay-security-operations",
                "{},\"" + operation.uri() + "\"," + args + ",{\"unknown\":VALUE}",
                "bondy.ping");
    }

    @Test
    void chargesManagementCallsThatWaitForTheirTurn() throws Exception {
        measureWhileSuspended(
                "patchbay-management",
                "{\"_x\":VALUE},\"bondy.user.add\",[VALUE]",
                "wamp.session.count");
    }

    /**
     * @param barrier a procedure that responds after the call has reached the suspended thread
     */
    private void measureWhileSuspended(String thread, String call, String barrier)
            throws Exception {
        Peer caller = flood.joinAsUser();
        Runnable resume = jvm.suspend(thread);
        try {
            measure(
                    value -> {
                        caller.send(
                                1, id -> "[48," + id + "," + call.replace("VALUE", value) + "]");
                        callAndWait(caller, barrier, "[]");
                    },
                    json(ExpensiveValue.NESTED_LISTS.create()));
        } finally {
            resume.run();
        }
        callAndWait(caller, "bondy.user.delete", "[\"sample\"]"); // drains the queue
    }

    private void callAndWait(Peer caller, String procedure, String args) throws IOException {
        long id = flood.nextId();
        String response = caller.ask("[48,%d,{},\"%s\",%s]".formatted(id, procedure, args));
        while (!response.startsWith("[50," + id + ",")
                && !response.startsWith("[8,48," + id + ",")) {
            response = caller.read();
        }
    }

    /**
     * Returns a value of the type, in which a free-form object is as expensive as its limit allows.
     */
    private static Object sampleOf(Schema type) {
        Map<String, Object> keywords = type.keywords();
        if (keywords.get("enum") instanceof List<?> values) {
            return values.getFirst();
        }
        return switch (String.valueOf(keywords.get("type"))) {
            case "boolean" -> true;
            case "integer" -> 1;
            case "array" -> List.of(sampleOf((Schema) keywords.get("items")));
            case "object" -> sampleObjectOf(type);
            default -> "sample";
        };
    }

    private static Object sampleObjectOf(Schema type) {
        if (type.members().isEmpty()) {
            return Map.of("x", ExpensiveValue.NESTED_MAPS.create());
        }
        var required = (Collection<?>) type.keywords().getOrDefault("required", List.of());
        var object = new LinkedHashMap<String, Object>();
        type.members()
                .forEach(
                        (name, member) -> {
                            if (required.contains(name) || member.equals(Schema.OBJECT)) {
                                object.put(name, sampleOf(member));
                            }
                        });
        return object;
    }

    private static String json(Object value) {
        return new String(Json.write(value), ISO_8859_1);
    }

    private static void measure(Sender sender, String value) throws Exception {
        sender.send(value); // loads the classes
        double chargedBefore = router.metric("patchbay_memory_bytes");
        long heapBefore = jvm.liveHeap();

        for (int i = 0; i < REQUESTS; i++) {
            sender.send(value);
        }

        // Work can start or time out during the collection.
        double charged = router.metric("patchbay_memory_bytes");
        long grown = jvm.liveHeap() - heapBefore;
        charged = Math.max(charged, router.metric("patchbay_memory_bytes")) - chargedBefore;

        assertThat(grown)
                .as("growth of the heap for a charge of %.0f bytes", charged)
                .isLessThan(2 * (long) Math.max(0, charged) + SLACK_BYTES);
    }
}
