package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.brokers.MqttWireClient;
import io.patchbay.itests.brokers.MqttWireClient.Message;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;
import io.patchbay.json.Json;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/**
 * Runs the examples of {@code docs/guides/mqtt.md} and the property test in one router with
 * Mosquitto.
 */
class MqttIT {
    private static final Pattern EXAMPLE = Pattern.compile("```json\n(.*?)```", Pattern.DOTALL);
    private static final String USERS = "/realms/realm1/users";
    private static final byte[] CORRELATION = {0, -1, 7};

    private static final String LIMITED_SPEC =
            """
            {"links": [{"name": "limited", "connector": "mqtt", "endpoint": "localhost:1883"}],
             "mappings": [
               {"name": "limited", "link": "limited", "from": {"topics": "limited/+"},
                "action": {"type": "wamp_call", "realm": "realm1", "authid": "devices",
                  "procedure": "com.example.limited",
                  "reply": {"topic_prefix": "replies/", "max_pending": 1, "timeout": "1m",
                    "value": {"sum": "{{result.args |> head |> add(1)}}"}}}},
               {"name": "replayed", "link": "limited", "from": {"topics": "replayed"},
                "action": {"type": "wamp_call", "realm": "realm1", "procedure": "com.example.replayed"}},
               {"name": "hasty", "link": "limited", "from": {"topics": "hasty"},
                "action": {"type": "wamp_call", "realm": "realm1", "authid": "devices",
                  "procedure": "com.example.slow",
                  "reply": {"topic_prefix": "replies/", "timeout": "1s"}}}]}
            """;

    private static MqttBroker mqtt;
    private static RouterProcess router;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        assumeTrue(MqttBroker.checkMosquitto(), "Mosquitto is not installed");
        TestCertificate identity = TestCertificate.create(folder, "localhost");
        mqtt =
                MqttBroker.start(
                        MqttBroker.Kind.MOSQUITTO, folder, identity.certificate(), identity.key());
        var specs =
                new ArrayList<>(
                        List.of(
                                MqttRoundTrip.spec("5"),
                                MqttRoundTrip.spec("3.1.1"),
                                LIMITED_SPEC));
        EXAMPLE.matcher(Files.readString(Path.of("../distribution/docs/guides/mqtt.md")))
                .results()
                .forEach(
                        example ->
                                specs.add(
                                        example.group(1)
                                                .replaceAll(
                                                        "(?<=\"(name|link)\": \")mqtt",
                                                        "link" + specs.size())));
        router =
                RouterProcess.in(folder)
                        .withFeature("mqtt", true)
                        .withEnv("PATCHBAY_ADMIN_PASSWORD", AdminClient.PASSWORD);
        Files.write(router.etc("bridges.json"), merge(specs));
        startRouter();
        AdminClient admin = AdminClient.of(router);
        AdminClient.expect(
                201, admin.send("POST", USERS, AdminClient.ADMIN, Map.of("username", "devices")));
        admin.sendOk(
                "POST",
                "/realms/realm1/grants",
                Map.of(
                        "roles",
                        List.of("devices"),
                        "permissions",
                        List.of("wamp.call"),
                        "resources",
                        List.of("price", "limited", "slow").stream()
                                .map(name -> Map.of("uri", "com.example." + name, "match", "exact"))
                                .toList()));
    }

    /** Merges specification files, and points them at the broker and at a port that fails. */
    private static byte[] merge(List<String> specs) throws Exception {
        var links = new ArrayList<Object>();
        var mappings = new ArrayList<Object>();
        for (String spec : specs) {
            String local =
                    spec.replace("localhost:1883", "127.0.0.1:" + mqtt.port())
                            .replace("localhost:9001", "127.0.0.1:" + mqtt.tlsPort());
            Map<String, Object> document = Caller.dict(Json.read(local.getBytes(UTF_8)));
            links.addAll(Caller.list(document.get("links")));
            mappings.addAll(Caller.list(document.get("mappings")));
        }
        return Json.write(Map.of("links", links, "mappings", mappings));
    }

    /** Starts the router and waits until every inbound mapping has a subscription. */
    private static void startRouter() throws IOException {
        int earlier = Files.readString(mqtt.log()).length();
        router.start();
        eventually()
                .until(
                        () -> {
                            String log = Files.readString(mqtt.log()).substring(earlier);
                            return List.of(
                                            "any5/in/+/#",
                                            "any3/in/+/#",
                                            "limited/+",
                                            "hasty",
                                            "replayed",
                                            "sensors/+/temperature",
                                            "up/#",
                                            "state/#",
                                            "offers/#",
                                            "requests/+/+")
                                    .stream()
                                    .allMatch(filter -> log.contains(" 1 " + filter + "\n"));
                        });
    }

    @AfterAll
    static void stop() {
        try (MqttBroker broker = mqtt;
                RouterProcess running = router) {
            // Closing the router asserts that the counters of its mappings add up.
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void carriesArbitraryMessagesUnchangedOrDeadLettersThem(String version) {
        new MqttRoundTrip(version, mqtt.port(), router).run();
    }

    @Test
    void receivesFromSecondEndpointAndReadsTopicLevel() throws Exception {
        try (Client client = join();
                var device = new MqttWireClient(mqtt.port())) {
            client.subscribe("com.example.temperature");
            device.publish(Message.of("sensors/kitchen/temperature", "21"));

            assertThat(client.expect(Wamp.EVENT).subList(4, 6))
                    .containsExactly(List.of(21L), Map.of("room", "kitchen"));
        }
    }

    @Test
    void bridgesWillsAndTestamentsWithExactClientIds() throws Exception {
        try (var device = new MqttWireClient(mqtt.port()).subscribe("down/#")) {
            try (Client client = join()) {
                client.subscribe("up.lost");
                mqtt.triggerWill("up/lost", "\"help\"");
                assertThat(client.expect(Wamp.EVENT).get(4)).isEqualTo(List.of("help"));
                client.request(
                        Wamp.CALL,
                        Map.of(),
                        "wamp.session.add_testament",
                        List.of("down.lost", List.of("farewell"), Map.of()));
                client.expect(Wamp.RESULT);
            }

            assertThat(device.next().text()).isEqualTo("\"farewell\"");
        }
        assertThat(mqtt.log()).content().contains(" as gateway-rx ", " as gateway-tx ");
    }

    @Test
    void mirrorsRetainedStateAcrossRestartAndClearsItInBothDirections() throws Exception {
        try (var device = new MqttWireClient(mqtt.port()).subscribe("state/light");
                Client client = join()) {
            device.publish(Message.of("state/door", "\"open\"").retained());
            publish(client, "state.light", Map.of("retain", true), List.of("on"));
            assertThat(device.next().retain()).isTrue();
            eventually().until(() -> retained("state.door").equals(List.of("open")));
        }
        router.terminate();
        router.exitCode();
        startRouter();
        eventually().until(() -> retained("state.door").equals(List.of("open")));
        eventually().until(() -> retained("state.light").equals(List.of("on")));

        try (var device = new MqttWireClient(mqtt.port()).subscribe("state/light");
                Client client = join()) {
            assertThat(device.next().text()).isEqualTo("\"on\"");
            device.publish(Message.of("state/door", "").retained());
            publish(
                    client,
                    "state.light",
                    Map.of("retain", true, "_retained_clear", true),
                    List.of());

            Message clear = device.next();
            assertThat(clear.payload()).isEmpty();
            assertThat(clear.retain()).isTrue();
        }
        eventually()
                .until(() -> retained("state.door").isEmpty() && retained("state.light").isEmpty());
    }

    @Test
    void carriesMessageExpiryInBothDirections() throws Exception {
        try (var device = new MqttWireClient(mqtt.port()).subscribe("commands/open");
                Client client = join()) {
            publish(client, "commands.open", Map.of(), List.of(1));
            byte[] expiry = device.next().properties().get(MqttWireClient.MESSAGE_EXPIRY);
            assertThat(ByteBuffer.wrap(expiry).getInt()).isBetween(1, 60);

            client.subscribe("offers.today");
            device.publish(Message.of("offers/lasting", "4").retained());
            device.publish(
                    new Message(
                            "offers/today",
                            new byte[] {'5'},
                            true,
                            List.of(),
                            Map.of(MqttWireClient.MESSAGE_EXPIRY, new byte[] {0, 0, 0, 3})));
            client.expect(Wamp.EVENT);
        }
        eventually().until(() -> retained("offers.today").isEmpty());
        assertThat(retained("offers.lasting")).containsExactly(4L);
    }

    @Test
    void answersRequestsWithResultsAndErrors() throws Exception {
        try (var device = new MqttWireClient(mqtt.port()).subscribe("replies/#");
                Client callee = join()) {
            device.publish(request("requests/pump7/price", "\"diesel\""));
            assertError(device, "wamp.error.no_such_procedure");
            callee.register("com.example.price");
            callee.register("com.example.secret");

            device.publish(
                    Message.of("requests/pump7/price", "\"foreign\"")
                            .asRequest("replies/pump8/1", CORRELATION));
            device.publish(request("requests/pump7/secret", "1"));
            assertError(device, "wamp.error.not_authorized");
            device.publish(request("requests/pump7/price", "{"));
            assertError(device, "wamp.error.invalid_argument");

            device.publish(request("requests/pump7/price", "\"diesel\""));
            List<Object> call = callee.expect(Wamp.INVOCATION);
            assertThat(call.subList(4, 6))
                    .containsExactly(List.of("diesel"), Map.of("device", "pump7"));
            callee.send(Wamp.YIELD, call.get(1), Map.of(), List.of(189));
            Message reply = device.next();
            assertThat(reply.topic()).isEqualTo("replies/pump7/1");
            assertThat(reply.text()).isEqualTo("189");
            assertThat(reply.userProperties()).isEmpty();
            assertThat(reply.properties())
                    .containsEntry(MqttWireClient.CORRELATION_DATA, CORRELATION);

            device.publish(request("requests/pump7/price", "1"));
            callee.send(
                    Wamp.ERROR,
                    Wamp.INVOCATION,
                    callee.expect(Wamp.INVOCATION).get(1),
                    Map.of(),
                    "com.example.sold_out",
                    List.of("sorry"));
            assertThat(assertError(device, "com.example.sold_out"))
                    .contains("\"args\":[\"sorry\"]");

            device.publish(request("requests/pump7/price", "1"));
            callee.send(
                    Wamp.YIELD,
                    callee.expect(Wamp.INVOCATION).get(1),
                    Map.of(),
                    List.of("x".repeat(MqttBroker.MOSQUITTO_MAX_PACKET_BYTES)));
            assertThat(assertError(device, "wamp.error.runtime_error"))
                    .contains("maximum packet size");
        }
        assertThat(BridgeInvariant.deadLetters(AdminClient.of(router), "rpc"))
                .extracting(letter -> (String) letter.get("cause"))
                .satisfiesExactly(
                        cause -> assertThat(cause).contains("topic_prefix"),
                        cause -> assertThat(cause).contains("decode"));
    }

    @Test
    void reportsWhetherContentOrEnvironmentFailsAReplay() throws Exception {
        AdminClient admin = AdminClient.of(router);
        String deadLetters = "/bridges/replayed/dead_letters";
        try (Client callee = join();
                var device = new MqttWireClient(mqtt.port())) {
            callee.request(Wamp.REGISTER, Map.of(), "com.example.replayed");
            Object registration = callee.expect(Wamp.REGISTERED).get(2);
            device.publish(Message.of("replayed", "1e999"));
            device.publish(Message.of("replayed", "1"));
            Object invocation = callee.expect(Wamp.INVOCATION).get(1);
            callee.send(
                    Wamp.ERROR,
                    Wamp.INVOCATION,
                    invocation,
                    Map.of(),
                    "wamp.error.invalid_argument");
            callee.request(Wamp.UNREGISTER, registration);
            callee.expect(Wamp.UNREGISTERED);
        }
        Callable<List<Object>> list =
                () ->
                        Caller.list(
                                AdminClient.expect(
                                        200,
                                        admin.send("GET", deadLetters, AdminClient.ADMIN, null)));
        List<String> replays =
                eventually().until(list, entries -> entries.size() == 2).stream()
                        .map(entry -> deadLetters + "?ids=" + Caller.dict(entry).get("id"))
                        .toList();

        assertThat(
                        AdminClient.expect(
                                400, admin.send("POST", replays.get(0), AdminClient.ADMIN, null)))
                .asString()
                .contains("bondy.error.invalid_value", "outside the range");
        assertThat(
                        AdminClient.expect(
                                503, admin.send("POST", replays.get(1), AdminClient.ADMIN, null)))
                .asString()
                .contains("wamp.error.unavailable", "no_such_procedure");
        assertThat(list.call()).hasSize(2);
    }

    @Test
    void boundsRequestsInNumberAndTime() throws Exception {
        try (var device = new MqttWireClient(mqtt.port()).subscribe("replies/#");
                Client callee = join()) {
            callee.register("com.example.limited");
            callee.register("com.example.slow");
            device.publish(request("limited/a", "1"));
            List<Object> call = callee.expect(Wamp.INVOCATION);

            device.publish(request("limited/b", "2"));
            assertError(device, "wamp.error.unavailable");
            callee.send(Wamp.YIELD, call.get(1), Map.of(), List.of(1));
            assertThat(device.next().text()).isEqualTo("{\"sum\":2}");

            device.publish(request("hasty", "1"));
            assertError(device, "wamp.error.timeout");
        }
    }

    @Test
    void followsUserWhoIsDisabledAndEnabledAgain() throws Exception {
        AdminClient admin = AdminClient.of(router);
        try (var device = new MqttWireClient(mqtt.port()).subscribe("replies/#")) {
            admin.sendOk("DELETE", USERS + "/devices/enabled");
            eventually().until(() -> errorOfCall(device).equals("wamp.error.not_authorized"));
            admin.sendOk("PUT", USERS + "/devices/enabled");
            eventually().until(() -> errorOfCall(device).equals("wamp.error.no_such_procedure"));
        }
    }

    private static String errorOfCall(MqttWireClient device) throws IOException {
        device.publish(request("requests/pump7/price", "1"));
        return device.next().userProperties().getFirst().getValue();
    }

    private static Message request(String topic, String json) {
        return Message.of(topic, json).asRequest("replies/pump7/1", CORRELATION);
    }

    /** Asserts that the next message is an error reply, and returns its payload. */
    private static String assertError(MqttWireClient device, String error) throws IOException {
        Message reply = device.next();
        assertThat(reply.userProperties()).containsExactly(Map.entry("wamp-error", error));
        assertThat(reply.properties()).containsEntry(MqttWireClient.CORRELATION_DATA, CORRELATION);
        assertThat(reply.text()).startsWith("{\"error\":\"" + error + "\"");
        return reply.text();
    }

    private static void publish(
            Client client, String topic, Map<String, Object> options, List<?> args)
            throws IOException {
        var acknowledged = new HashMap<>(options);
        acknowledged.put("acknowledge", true);
        client.request(Wamp.PUBLISH, acknowledged, topic, args);
        client.expect(Wamp.PUBLISHED);
    }

    /** Returns the arguments of the topic's retained event, or an empty list if there is none. */
    private static List<Object> retained(String topic) throws IOException {
        try (Client subscriber = join()) {
            subscriber.request(Wamp.SUBSCRIBE, Map.of("get_retained", true), topic);
            subscriber.expect(Wamp.SUBSCRIBED);
            subscriber.request(Wamp.PUBLISH, Map.of("acknowledge", true), "com.example.nothing");
            List<Object> next = subscriber.receive();
            if ((long) next.getFirst() != Wamp.EVENT) {
                return List.of();
            }
            return next.size() > 4
                    ? Caller.list(next.get(4))
                    : List.of("an event without arguments");
        }
    }

    private static Client join() throws IOException {
        return Client.overRawSocket(router.port("rawsocket-default"), Format.MSGPACK);
    }
}
