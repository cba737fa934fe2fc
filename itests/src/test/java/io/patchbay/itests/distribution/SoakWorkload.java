package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.brokers.MqttWireClient;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.ClientConnection;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.PluginJar;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.itests.client.WebSocketClientConnection;
import io.patchbay.itests.distribution.SoakActivities.Activity;
import io.patchbay.json.Json;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.core.ConditionFactory;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The clients and the operator of {@link SoakIT}. */
final class SoakWorkload {
    private static final String REALM = "com.example.soak";
    private static final String USER = "ann";
    private static final String TOPIC = "soak.events";

    /** Fills the history and the first segment of each bridge queue during the warm-up. */
    private static final String PADDING = "x".repeat(16 << 10);

    /** The features to uninstall and install, and the bundles to update and restore. */
    private static final List<String> CHANGES =
            List.of(
                    "kafka",
                    "io.patchbay.eventlog",
                    "mqtt",
                    "io.patchbay.bridge",
                    "gateway",
                    "io.patchbay.contracts",
                    "auth-password",
                    "io.patchbay.security",
                    "cbor");

    private static final String REALM_SPEC =
            """
            {"uri": "%s", "authmethods": ["anonymous", "trust", "password", "ticket"],
             "users": [{"username": "ann", "password": "%s"}],
             "sources": [
               {"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
               {"usernames": "all", "authmethod": "trust", "cidr": "127.0.0.0/8"},
               {"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"},
               {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"}],
             "grants": [{"roles": ["all", "anonymous"], "uri": "", "match": "prefix", "permissions":
               ["wamp.call", "wamp.register", "wamp.publish", "wamp.subscribe", "bondy.issue"]}],
             "history": [{"uri": "soak.events"}]}
            """;
    private static final String CONTRACTS =
            """
            {"id": "soak", "realm": "com.example.soak", "validation": "enforce", "entries": [
              {"kind": "procedure", "uri": "soak.echo.", "match_policy": "prefix",
               "args_schema": {"items": {"type": "integer"}}},
              {"kind": "topic", "uri": "soak.events", "args_schema": {"minItems": 2}}]}
            """;
    private static final String API =
            """
            {"id": "soak", "realm_uri": "com.example.soak", "versions": {"1": {"base_path": "/",
              "paths": {"/echo": {"get": {"action":
                {"type": "wamp_call", "procedure": "soak.echo.n3", "args": [0]}}}}}}}
            """;

    /**
     * Each tenant has a mapping in each direction, which together return its events as calls. They
     * use different links, because the router drops what it has sent on the same link as a loop.
     */
    private static final int TENANTS = 50;

    private static final String TENANT_OUTBOUND =
            """
            {"name": "tenant-%1$d-out", "link": "mqtt",
             "match": {"realm": "com.example.soak", "topic": "soak.tenant.%1$d"},
             "action": {"topic": "tenant-%1$d", "value": "{{event.args |> head}}"}}
            """;
    private static final String TENANT_INBOUND =
            """
            {"name": "tenant-%1$d-in", "link": "return", "from": {"topics": "tenant-%1$d"},
             "action": {"type": "wamp_call", "realm": "com.example.soak", "procedure": "soak.echo.tenants"}}
            """;

    private static final String OUTBOUND =
            """
            {"name": "%1$s-out", "link": "%1$s",
             "match": {"realm": "com.example.soak", "topic": "soak.events"},
             "action": {"topic": "out", "value": "{{event.args |> head}}"}}
            """;
    private static final String INBOUND =
            """
            {"name": "%1$s-in", "link": "%1$s", "from": {"topics": "in"},
             "action": {"type": "wamp_call", "realm": "com.example.soak", "procedure": "soak.echo.%1$s"}}
            """;

    /** Caches the ports, which are otherwise parsed from the growing log. */
    private record Node(
            String name, RouterProcess process, int rawSocket, int http, AdminClient admin) {
        Caller join(String realm) throws IOException {
            return Caller.join(
                    withLongTimeout(RawSocketClientConnection.connect(rawSocket, Format.JSON)),
                    realm,
                    USER);
        }

        /** Sends an admin request, which also succeeds if an earlier attempt had its effect. */
        String manage(String method, String path, Object body) throws Exception {
            String token = Files.readString(process.base().resolve("data/admin-token")).strip();
            var response = admin.send(method, path, token, body);
            String repeated = method.equals("DELETE") ? "not_found" : "already_exists";
            if (response.statusCode() >= 300 && !response.body().contains(repeated)) {
                throw new IOException(method + " " + path + ": " + response.body());
            }
            return response.body();
        }
    }

    /** The numbers that were acknowledged to a sender, and those that reached one receiver. */
    private record Flow(Set<Long> acknowledged, Set<Long> received) {}

    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, Flow> flows = new TreeMap<>();
    private final Set<Long> published = ConcurrentHashMap.newKeySet();
    private final Set<String> violations = ConcurrentHashMap.newKeySet();

    /** Each attempt sends a new number, so that a duplicate cannot hide a loss. */
    private final AtomicLong numbers = new AtomicLong();

    private final KafkaBroker kafka;
    private final MqttBroker mqtt;

    /** Configures the cluster. */
    SoakWorkload(List<RouterProcess> routers, KafkaBroker kafka, MqttBroker mqtt) throws Exception {
        this.kafka = kafka;
        this.mqtt = mqtt;
        for (RouterProcess router : routers) {
            nodes.add(
                    new Node(
                            "n" + (nodes.size() + 1),
                            router,
                            router.port("rawsocket-default"),
                            router.port("http-public"),
                            AdminClient.of(router)));
        }
        new KafkaTopics(kafka).create(List.of("in", "out"));
        create("/realms", realm(REALM));
        create("/interfaces", json(CONTRACTS));
        create("/api_specs", json(API));
        create(
                "/bridge_links",
                Map.of("name", "kafka", "connector", "kafka", "endpoints", kafka.plainEndpoint()));
        String endpoint = "127.0.0.1:" + mqtt.port();
        for (String link : List.of("mqtt", "return")) {
            create(
                    "/bridge_links",
                    Map.of("name", link, "connector", "mqtt", "endpoint", endpoint));
        }
        for (int tenant = 0; tenant < TENANTS; tenant++) {
            create("/bridges", json(TENANT_OUTBOUND.formatted(tenant)));
            create("/bridges", json(TENANT_INBOUND.formatted(tenant)));
        }
        for (String link : List.of("kafka", "mqtt")) {
            create("/bridges", json(OUTBOUND.formatted(link)));
            create("/bridges", json(INBOUND.formatted(link)));
            for (Node node : nodes) {
                String status = "/bridges/" + link + "-out/status";
                eventually().until(() -> node.manage("GET", status, null).contains("running"));
            }
        }
    }

    private static ConditionFactory eventually() {
        return RouterProcess.eventually().atMost(Duration.ofMinutes(10));
    }

    private void create(String path, Object body) {
        eventually().untilAsserted(() -> node(0).manage("POST", path, body));
    }

    private static Object realm(String uri) throws Exception {
        return json(REALM_SPEC.formatted(uri, AdminClient.PASSWORD));
    }

    private static Object json(String text) throws Exception {
        return Json.read(text.getBytes(UTF_8));
    }

    private Node node(int index) {
        return nodes.get(index % nodes.size());
    }

    private Flow flow(String name, Set<Long> acknowledged) {
        return flows.computeIfAbsent(
                name, key -> new Flow(acknowledged, ConcurrentHashMap.newKeySet()));
    }

    void start(SoakActivities activities) {
        Flow toKafka = flow("WAMP to Kafka", published);
        Flow toMqtt = flow("WAMP to MQTT", published);
        Flow fromKafka = flow("Kafka to WAMP", ConcurrentHashMap.newKeySet());
        Flow fromMqtt = flow("MQTT to WAMP", ConcurrentHashMap.newKeySet());
        activities.start("Kafka polls", 2000, it -> consumeKafka(it, toKafka));
        activities.start("MQTT messages received", 0, it -> consumeMqtt(it, toMqtt));
        // The broker discards messages until both subscriptions exist.
        eventually()
                .untilAsserted(
                        () -> assertThat(mqtt.log()).content().contains(" 1 in\n", " 1 out\n"));
        activities.start("Kafka records sent", 200, it -> produceKafka(it, fromKafka));
        activities.start("MQTT messages sent", 200, it -> produceMqtt(it, fromMqtt));
        activities.start("invocations from Kafka", 0, it -> echo(it, node(0), "kafka", fromKafka));
        activities.start("invocations from MQTT", 0, it -> echo(it, node(1), "mqtt", fromMqtt));
        for (Node node : nodes) {
            String on = " on " + node.name();
            Node next = node(nodes.indexOf(node) + 1);
            Flow history = flow("history" + on, published);
            Flow calls = flow("calls" + on, ConcurrentHashMap.newKeySet());
            activities.start("publications" + on, 200, it -> publish(it, node));
            activities.start("history reads" + on, 500, it -> readHistory(it, node, history));
            activities.start(
                    "invocations on " + next.name(), 0, it -> echo(it, next, next.name(), calls));
            activities.start("calls" + on, 100, it -> call(it, node, next, calls));
            activities.start("contract rejections" + on, 1000, it -> violateContract(it, node));
            activities.start("gateway requests" + on, 500, it -> requestGateway(it, node));
            activities.start("short sessions" + on, 1000, it -> visit(it, node));
        }
        startTenants(activities);
        activities.start("password logins", 5000, this::logInWithPassword);
        activities.start("renewals", 1000, this::renew);
        activities.start("realms", 10_000, this::cycleRealm);
        activities.start("bundle changes", 15_000, this::cycleBundle);
    }

    private void startTenants(SoakActivities activities) {
        for (int tenant = 0; tenant < TENANTS; tenant++) {
            String subscription = " 1 tenant-" + tenant + "\n";
            eventually()
                    .untilAsserted(() -> assertThat(mqtt.log()).content().contains(subscription));
        }
        Flow flow = flow("tenants through MQTT", ConcurrentHashMap.newKeySet());
        activities.start("invocations from tenants", 0, it -> echo(it, node(1), "tenants", flow));
        activities.start("tenant publications", 200, it -> publishAsTenants(it, flow));
    }

    private void publishAsTenants(Activity activity, Flow flow) throws Exception {
        try (Caller publisher = node(0).join(REALM)) {
            activity.repeat(
                    () -> {
                        long number = numbers.incrementAndGet();
                        publisher.publish("soak.tenant." + activity.count() % TENANTS, number);
                        flow.acknowledged().add(number);
                    });
        }
    }

    /** Waits for everything that is acknowledged by now, and returns the counts. */
    String verify(SoftAssertions checks) throws InterruptedException {
        var text = new StringBuilder("Acknowledged:\n");
        for (var entry : flows.entrySet()) {
            Flow flow = entry.getValue();
            var missing = new TreeSet<>(flow.acknowledged());
            int count = missing.size();
            // A backlog may take any time, as long as it shrinks.
            int idleSeconds = 0;
            while (!missing.isEmpty() && idleSeconds < 180) {
                Thread.sleep(Duration.ofSeconds(1));
                idleSeconds = missing.removeAll(flow.received()) ? 0 : idleSeconds + 1;
            }
            text.append("%8d %s, %d lost\n".formatted(count, entry.getKey(), missing.size()));
            checks.assertThat(missing).as("lost: %s", entry.getKey()).isEmpty();
        }
        checks.assertThat(violations).as("wrong responses").isEmpty();
        return text.toString();
    }

    private void publish(Activity activity, Node node) throws Exception {
        try (Client client = connect(node, Format.MSGPACK)) {
            logIn(client, "trust", null);
            activity.repeat(
                    () -> {
                        long number = numbers.incrementAndGet();
                        client.request(
                                Wamp.PUBLISH,
                                Map.of("acknowledge", true),
                                TOPIC,
                                List.of(number, PADDING));
                        client.expect(Wamp.PUBLISHED);
                        published.add(number);
                    });
        }
    }

    /** Reads a durable subscription, so that a new session continues at the stored position. */
    private void readHistory(Activity activity, Node node, Flow flow) throws Exception {
        var options =
                new HashMap<String, Object>(
                        Map.of("name", node.name(), "start", "earliest", "wait", 1000));
        try (Caller reader = node.join(REALM)) {
            while (true) {
                Caller.Response response =
                        reader.call("wamp.history.read", List.of(TOPIC), options);
                if ("wamp.error.history_gap".equals(response.error())) {
                    violations.add("a history gap on " + node.name());
                    options.put("after", response.kwargs().get("oldest"));
                    continue;
                }
                assertThat(response.error()).isNull();
                Map<String, Object> page = Caller.dict(response.args().getFirst());
                for (Object event : Caller.list(page.get("events"))) {
                    flow.received()
                            .add((Long) Caller.list(Caller.dict(event).get("args")).getFirst());
                }
                options.put("after", page.get("position"));
                if (!(boolean) page.get("more")) {
                    activity.succeeded();
                }
            }
        }
    }

    private static void echo(Activity activity, Node node, String name, Flow flow)
            throws Exception {
        try (Client callee = connect(node, Format.JSON)) {
            logIn(callee, "trust", null);
            callee.register("soak.echo." + name);
            activity.repeat(
                    () -> {
                        List<Object> invocation = callee.expect(Wamp.INVOCATION);
                        if (Caller.list(invocation.get(4)).getFirst() instanceof Long number) {
                            flow.received().add(number);
                        }
                        callee.send(Wamp.YIELD, invocation.get(1), Map.of(), invocation.get(4));
                    });
        }
    }

    private void call(Activity activity, Node node, Node callee, Flow flow) throws Exception {
        try (Caller caller = node.join(REALM)) {
            activity.repeat(
                    () -> {
                        Long number = numbers.incrementAndGet();
                        if (!number.equals(caller.result("soak.echo." + callee.name(), number))) {
                            violations.add("the result of another call on " + node.name());
                        }
                        flow.acknowledged().add(number);
                    });
        }
    }

    private void violateContract(Activity activity, Node node) throws Exception {
        try (Caller caller = node.join(REALM)) {
            activity.repeat(
                    () -> {
                        String error = caller.call("soak.echo." + node.name(), "text").error();
                        if (error == null) {
                            violations.add("a result for an invalid call on " + node.name());
                        }
                        assertThat(error).isEqualTo("wamp.error.invalid_argument");
                    });
        }
    }

    private static void requestGateway(Activity activity, Node node) throws Exception {
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.http() + "/echo"))
                        .build();
        try (var http = HttpClient.newHttpClient()) {
            activity.repeat(
                    () ->
                            assertThat(http.send(request, BodyHandlers.discarding()).statusCode())
                                    .isEqualTo(204));
        }
    }

    /** Disconnects without GOODBYE, leaving routes with URIs that are never used again. */
    private void visit(Activity activity, Node node) throws Exception {
        try (Client client = connect(node, Format.CBOR)) {
            client.hello();
            client.expect(Wamp.WELCOME);
            client.subscribe("soak.visitor." + numbers.incrementAndGet());
            client.register("soak.visitor." + numbers.incrementAndGet());
            activity.succeeded();
        }
    }

    private void logInWithPassword(Activity activity) throws Exception {
        try (Client client = connect(node(activity.count()), Format.JSON)) {
            logIn(client, "password", AdminClient.PASSWORD);
            activity.succeeded();
        }
    }

    /** Requests tickets on one node, and logs in and renews the session with them on another. */
    private void renew(Activity activity) throws Exception {
        try (Client issuer = connect(node(activity.count()), Format.JSON);
                Client client = connect(node(activity.count() + 1), Format.JSON)) {
            logIn(issuer, "trust", null);
            logIn(client, "ticket", issueTicket(issuer));
            for (int i = 0; i < 5; i++) {
                client.request(
                        Wamp.CALL, Map.of(), "wamp.session.renew", List.of(issueTicket(issuer)));
                client.expect(Wamp.RESULT);
                activity.succeeded();
            }
        }
    }

    private static Object issueTicket(Client issuer) throws IOException {
        issuer.request(Wamp.CALL, Map.of(), "bondy.ticket.issue");
        return Caller.dict(Caller.list(issuer.expect(Wamp.RESULT).get(3)).getFirst()).get("ticket");
    }

    private static Client connect(Node node, Format format) throws IOException {
        return Client.wrap(
                withLongTimeout(WebSocketClientConnection.connect(node.http(), format)), format);
    }

    /** On a busy machine, reconnecting after a short timeout would only add to the load. */
    private static ClientConnection withLongTimeout(ClientConnection connection)
            throws IOException {
        connection.socket().setSoTimeout(120_000);
        return connection;
    }

    private static void logIn(Client client, String method, Object secret) throws IOException {
        var roles = Map.of("caller", Map.of(), "callee", Map.of(), "publisher", Map.of());
        client.send(
                Wamp.HELLO,
                REALM,
                Map.of("roles", roles, "authmethods", List.of(method), "authid", USER));
        if (secret != null) {
            client.expect(Wamp.CHALLENGE);
            client.send(Wamp.AUTHENTICATE, secret, Map.of());
        }
        client.expect(Wamp.WELCOME);
    }

    private void produceKafka(Activity activity, Flow flow) throws Exception {
        var text = new StringSerializer();
        Map<String, Object> config = Map.of("bootstrap.servers", kafka.plainEndpoint());
        try (var producer = new KafkaProducer<>(config, text, text)) {
            activity.repeat(
                    () -> {
                        long number = numbers.incrementAndGet();
                        producer.send(new ProducerRecord<>("in", Long.toString(number))).get();
                        flow.acknowledged().add(number);
                    });
        }
    }

    private void consumeKafka(Activity activity, Flow flow) throws Exception {
        try (KafkaTopics.Reader reader = new KafkaTopics(kafka).read("out")) {
            activity.repeat(
                    () -> reader.values().forEach(it -> flow.received().add(Long.valueOf(it))));
        }
    }

    private void produceMqtt(Activity activity, Flow flow) throws Exception {
        try (var device = new MqttWireClient(mqtt.port())) {
            activity.repeat(
                    () -> {
                        long number = numbers.incrementAndGet();
                        device.publish(MqttWireClient.Message.of("in", Long.toString(number)));
                        flow.acknowledged().add(number);
                    });
        }
    }

    /** Keeps its connection after a timeout, because a new one would miss messages. */
    private void consumeMqtt(Activity activity, Flow flow) throws Exception {
        try (var device = new MqttWireClient(mqtt.port()).subscribe("out")) {
            activity.repeat(
                    () ->
                            activity.retry(
                                    () -> flow.received().add(Long.valueOf(device.next().text()))));
        }
    }

    /** Creates a realm on one node, and uses and deletes it on another. */
    private void cycleRealm(Activity activity) throws Exception {
        String uri = "com.example.tenant.%04d".formatted(activity.count());
        Node other = node(activity.count() + 1);
        node(activity.count()).manage("POST", "/realms", realm(uri));
        activity.retry(
                () -> {
                    try (Caller caller = other.join(uri)) {
                        caller.publish(TOPIC, 0);
                    }
                });
        activity.retry(() -> other.manage("DELETE", "/realms/" + uri + "?force=true", null));
        activity.succeeded();
    }

    /** Makes each change on each node in turn. */
    private void cycleBundle(Activity activity) throws Exception {
        int index = activity.count() % CHANGES.size();
        String name = CHANGES.get(index);
        Node node = node(index + activity.count() / CHANGES.size());
        if (name.startsWith("io.patchbay.")) {
            byte[] update = PluginJar.withVersion(node.process().shipped(name), "99.0.0");
            node.manage("POST", "/bundles", update);
            activity.retry(() -> node.manage("DELETE", "/bundles/" + name, null));
        } else {
            node.manage("DELETE", "/features/" + name + "?force=true", null);
            activity.retry(() -> node.manage("PUT", "/features/" + name, null));
        }
        activity.succeeded();
    }
}
