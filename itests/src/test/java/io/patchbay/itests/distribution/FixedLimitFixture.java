package io.patchbay.itests.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.testsupport.TestCertificate;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;

/** The brokers, links, realms and API that {@link FixedLimitScenario} needs. */
final class FixedLimitFixture implements AutoCloseable {

    /** The number of cached routes, and of routes with a rate limit. */
    static final int ROUTES = 10;

    private static final String ROUTE_PAIR =
            """
            "/cached%1$d": {"get": {"cache": {"max_age": 600}, "action": {"type": "static"},
              "response": {"on_result": {"body": "{{variables.text}}"}}}},
            "/limited%1$d": {"get": {"action": {"type": "static"},
              "rate_limit": {"requests": 1000, "window_s": 600, "by": "address"},
              "response": {"on_result": {"body": "ok"}}}}
            """;
    private static final String API =
            """
            {"id": "limits", "realm_uri": "noisy", "variables": {"text": "%s"},
             "versions": {"1": {"base_path": "/limits", "paths": {%s}}}}
            """;
    private static final String TUNNEL =
            """
            "/tunnel": {"security": {"type": "basic"},
              "get": {"action": {"type": "forward", "host": "%1$s", "path": "/"}}},
            "/public-tunnel": {"get": {"action": {"type": "forward", "host": "%1$s", "path": "/"}}}
            """;
    private static final String AVRO_INBOUND =
            """
            {"name": "%s", "link": "kafka-in",
             "from": {"topics": "avro", "encoding": {"type": "avro", "registry": {"url": "%s"}}},
             "action": {"type": "wamp_publish", "realm": "noisy", "topic": "decoded"}}
            """;
    private static final String DELEGATED_REALM =
            """
            {"uri": "delegated", "authmethods": ["anonymous", "ticket"],
             "dynamic_authenticators": {"ticket": "authenticate"},
             "sources": [{"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
                         {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"}],
             "grants": [{"roles": ["anonymous"], "uri": "authenticate", "permissions": ["wamp.register"]}]}
            """;
    private static final String OUTBOUND =
            """
            {"name": "%1$s", "link": "%2$s", "match": {"realm": "noisy", "topic": "%3$s"},
             "delivery": "%4$s", "queue": {"when_full": "drop_oldest", "bytes_max": "200MiB"},
             "action": {"topic": "%3$s", "value": "{{event.args |> head}}", "options": %5$s}}
            """;
    private static final String INBOUND =
            """
            {"name": "%s", "link": "%s", "from": {"topics": "%s"},
             "action": {"type": "wamp_call", "realm": "noisy", "procedure": "%s"%s}}
            """;

    final List<RouterProcess> routers;

    private final AdminClient admin;
    private final KafkaBroker kafka;
    private final MqttBroker mqtt;

    private final FloodingUpstream upstream = new FloodingUpstream();

    /** Accepts connections in the kernel and never reads from them. */
    private final ServerSocket stalled = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

    FixedLimitFixture(Path folder, List<RouterProcess> routers, AdminClient admin)
            throws Exception {
        this.routers = routers;
        this.admin = admin;
        TestCertificate identity =
                TestCertificate.create(Files.createDirectories(folder), "localhost");
        kafka = KafkaBroker.start(folder, identity.certificate(), identity.key());
        kafka.createTopic("kafka", 4);
        kafka.createTopic("avro", 4);
        mqtt =
                MqttBroker.start(
                        MqttBroker.Kind.MOSQUITTO, folder, identity.certificate(), identity.key());
        for (RouterProcess router : routers) {
            router.deploy("io.patchbay.bridge.kafka");
            router.deploy("io.patchbay.bridge.mqtt");
            router.deploy("io.patchbay.bridge.avro");
        }
        addLinks();
        addRealmsAndApi();
    }

    /** Each direction has its own link, because records do not return through the same one. */
    private void addLinks() throws Exception {
        String endpoint = "\"endpoint\": \"127.0.0.1:" + mqtt.port() + "\"";
        for (String direction : List.of("-in", "-out")) {
            addLink(
                    "kafka" + direction,
                    "kafka",
                    "\"endpoints\": \"" + kafka.plainEndpoint() + "\"");
            addLink("mqtt" + direction, "mqtt", endpoint);
        }
        addLink("mqtt311", "mqtt", endpoint + ", \"version\": \"3.1.1\"");
        addLink("stalled", "http", "\"url\": \"http://127.0.0.1:" + stalled.getLocalPort() + "\"");
    }

    private void addLink(String name, String connector, String settings) throws Exception {
        String link = "{\"name\": \"%s\", \"connector\": \"%s\", %s}";
        admin.sendOk("POST", "/bridge_links", parse(link.formatted(name, connector, settings)));
        routers.getFirst().awaitLog("Link " + name + " is open");
    }

    private void addRealmsAndApi() throws Exception {
        OverloadIT.createRealm(admin, "cached", "\"dynamic_authorizer\": \"authorize\",");
        OverloadIT.createRealm(
                admin,
                "durable",
                "\"history\": [{\"uri\": \"durable\", \"is_durable\": true, \"age_max_s\": 5}],");
        admin.sendOk("POST", "/realms", parse(DELEGATED_REALM));
        var paths = new StringJoiner(",").add(TUNNEL.formatted(upstream.url()));
        for (int i = 0; i < ROUTES; i++) {
            paths.add(ROUTE_PAIR.formatted(i));
        }
        admin.sendOk(
                "POST", "/services/load_api_spec", parse(API.formatted("x".repeat(60_000), paths)));
    }

    /** Adds a mapping from a WAMP topic to the broker topic of the same name. */
    void addOutbound(
            Flood flood, String name, String link, String topic, String delivery, String options)
            throws Exception {
        create(flood, "/bridges", name, OUTBOUND.formatted(name, link, topic, delivery, options));
    }

    /** Adds a mapping that calls a procedure for each record of a topic. */
    void addInbound(
            Flood flood, String name, String link, String topic, String procedure, String settings)
            throws Exception {
        create(flood, "/bridges", name, INBOUND.formatted(name, link, topic, procedure, settings));
    }

    /** Adds a mapping that fetches the schema of each record of the topic {@code avro}. */
    void addAvroInbound(Flood flood, String name) throws Exception {
        create(flood, "/bridges", name, AVRO_INBOUND.formatted(name, upstream.url()));
    }

    /** Creates a resource through the admin API, and deletes it when the flood is closed. */
    void create(Flood flood, String collection, String id, String json) throws Exception {
        admin.sendOk("POST", collection, parse(json));
        flood.onClose(() -> admin.sendOk("DELETE", collection + "/" + id));
    }

    /** Sends a request to the admin API, which may refuse it. */
    void post(String path, String json) throws IOException {
        try {
            admin.send("POST", path, AdminClient.ADMIN, parse(json));
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
    }

    private static Object parse(String json) {
        try {
            return Json.read(json.getBytes(UTF_8));
        } catch (InvalidJsonException e) {
            throw new AssertionError(json, e);
        }
    }

    @Override
    public void close() throws IOException {
        try (kafka;
                mqtt;
                upstream) {
            stalled.close();
        }
    }
}
