package io.patchbay.itests.distribution;

import static io.patchbay.itests.brokers.MqttBroker.MOSQUITTO_MAX_PACKET_BYTES;
import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.itests.brokers.MqttWireClient;
import io.patchbay.itests.brokers.MqttWireClient.Message;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The property test for one MQTT version: arbitrary messages pass from Mosquitto to a subscriber,
 * and arbitrary events to Mosquitto. Each must arrive unchanged and once, or be a dead letter with
 * its original bytes, and only a message beyond a limit may be a dead letter. The third topic level
 * identifies a message.
 */
final class MqttRoundTrip {
    private static final int MAX_STRING_BYTES = 65_535;
    private static final int MAX_INBOUND_BYTES = 400_000;

    /** Covers the loop detection header, the content type and a topic alias. */
    private static final int MAX_ADDED_BYTES = 100;

    /** Topics up to this length fit the URI limit of the router even when escaped. */
    private static final int SAFE_URI_LENGTH = 300;

    private static final String SPEC =
            """
            {"links": [{"name": "%1$s", "connector": "mqtt", "endpoint": "localhost:1883",
               "version": "%2$s", "packet_bytes_max": %3$d}],
             "mappings": [
               {"name": "%1$s-in", "link": "%1$s",
                "from": {"topics": "%1$s/in/+/#", "encoding": "raw", "message_bytes_max": %4$d},
                "action": {"type": "wamp_publish", "realm": "realm1",
                  "kwargs": {"topic": "{{record.topic}}", "headers": "{{record.header_list}}"}}},
               {"name": "%1$s-mapped", "link": "%1$s",
                "match": {"realm": "realm1", "topic": "%1$s.up.", "options": {"match": "prefix"}},
                "action": {"value": "", "options": {"encoding": "raw"}}},
               {"name": "%1$s-out", "link": "%1$s",
                "match": {"realm": "realm1", "topic": "%1$s.out"},
                "action": {"topic": "{{event.kwargs.topic}}", "headers": "{{event.kwargs.headers}}",
                  "value": "{{event.args |> head}}", "options": {"encoding": "raw"}}}]}
            """;

    private final RecordGenerator generator = new RecordGenerator();
    private final boolean isMqtt5;
    private final String name;
    private final int port;
    private final RouterProcess router;
    private final AdminClient admin;

    MqttRoundTrip(String version, int port, RouterProcess router) {
        this.isMqtt5 = version.equals("5");
        this.name = name(version);
        this.port = port;
        this.router = router;
        this.admin = AdminClient.of(router);
    }

    private static String name(String version) {
        return "any" + version.charAt(0);
    }

    /** Returns the link and mappings. With MQTT 5, the broker announces its packet limit. */
    static String spec(String version) {
        int maxPacket = MOSQUITTO_MAX_PACKET_BYTES * (version.equals("5") ? 2 : 1);
        return SPEC.formatted(name(version), version, maxPacket, MAX_INBOUND_BYTES);
    }

    void run() {
        try (Client client =
                        Client.overRawSocket(router.port("rawsocket-default"), Format.MSGPACK);
                var device = new MqttWireClient(port)) {
            Map<String, String> topicsByUri = checkInbound(client, device);
            checkTopicMappingIsReversible(client, device, topicsByUri);
            checkOutbound(client, device);
            BridgeInvariant.assertCountersAddUp(router);
        } catch (AssertionError | Exception e) {
            throw new AssertionError("Repeat with " + generator, e);
        }
    }

    /** Returns the topics of the delivered messages by the URI of their event. */
    private Map<String, String> checkInbound(Client client, MqttWireClient device)
            throws Exception {
        List<Message> sent = inboundMessages();
        client.request(Wamp.SUBSCRIBE, Map.of("match", "prefix"), name + ".in.");
        client.expect(Wamp.SUBSCRIBED);
        for (Message message : sent) {
            device.publish(message);
        }
        var seen = new ArrayList<Integer>();
        var topicsByUri = new HashMap<String, String>();
        long delivered = awaitDelivered("in", sent.size());
        while (seen.size() < delivered) {
            List<Object> event = client.expect(Wamp.EVENT);
            Map<String, Object> kwargs = Caller.dict(event.get(5));
            String topic = (String) kwargs.get("topic");
            assertInbound(
                    sent.get(id(topic)),
                    topic,
                    (byte[]) Caller.list(event.get(4)).getFirst(),
                    kwargs.get("headers"));
            topicsByUri.put((String) Caller.dict(event.get(3)).get("topic"), topic);
            seen.add(id(topic));
        }
        for (Map<String, Object> content : deadLetters("in")) {
            String topic = (String) content.get("topic");
            Message original = sent.get(id(topic));
            if (remainingLength(original) > MAX_INBOUND_BYTES) {
                assertThat(content).containsKey("unreadable");
            } else {
                assertThat(topic.length())
                        .as("length of a rejected topic")
                        .isGreaterThan(SAFE_URI_LENGTH);
                assertInbound(
                        original,
                        topic,
                        Base64.getDecoder().decode((String) content.get("payload")),
                        content.get("headers"));
            }
            seen.add(id(topic));
        }
        assertThat(seen).doesNotHaveDuplicates().hasSameSizeAs(sent);
        return topicsByUri;
    }

    private void assertInbound(Message original, String topic, byte[] payload, Object headers) {
        assertThat(topic).isEqualTo(original.topic());
        assertThat(remainingLength(original)).isLessThanOrEqualTo(MAX_INBOUND_BYTES);
        assertThat(Arrays.equals(payload, original.payload()))
                .as("payload of %d", id(topic))
                .isTrue();
        assertThat(
                        Caller.list(headers).stream()
                                .map(Caller::dict)
                                .map(header -> Map.entry(header.get("name"), header.get("value")))
                                .toList())
                .isEqualTo(isMqtt5 ? original.userProperties() : List.of());
    }

    /** Returns the size that the router compares with its limit, for messages above 16 KiB. */
    private int remainingLength(Message message) {
        var bare = new Message(message.topic(), message.payload(), false, List.of(), Map.of());
        return isMqtt5 ? message.packetSize() - 4 : bare.packetSize() - 5;
    }

    /** Returns messages that Mosquitto accepts. */
    private List<Message> inboundMessages() {
        var messages = new ArrayList<Message>();
        for (BridgeRecord record : records("in", true)) {
            List<Map.Entry<String, String>> properties = userProperties(record);
            messages.add(
                    new Message(
                            record.topic(), record.payloadOrEmpty(), false, properties, Map.of()));
        }
        for (int length : new int[] {0, 32_767, 32_768, MAX_STRING_BYTES}) {
            messages.add(
                    Message.of(topic("in", messages.size(), "x"), "")
                            .asRequest("back/😀", generator.bytes(length)));
        }
        for (int distance = -1; distance <= 1; distance++) {
            Message probe =
                    Message.of(topic("in", messages.size(), "x"), "x".repeat(MAX_INBOUND_BYTES));
            int length = 2 * MAX_INBOUND_BYTES - remainingLength(probe) + distance;
            messages.add(
                    new Message(
                            probe.topic(), generator.bytes(length), false, List.of(), Map.of()));
        }
        return messages;
    }

    private void checkTopicMappingIsReversible(
            Client client, MqttWireClient device, Map<String, String> topicsByUri)
            throws IOException {
        device.subscribe(name + "/up/#");
        var expected = new ArrayList<String>();
        for (Map.Entry<String, String> entry : topicsByUri.entrySet()) {
            client.request(
                    Wamp.PUBLISH,
                    Map.of("acknowledge", true),
                    entry.getKey().replaceFirst("\\.in\\.", ".up."));
            expected.add(entry.getValue().replaceFirst("/in/", "/up/"));
        }
        var received = new ArrayList<String>();
        while (received.size() < expected.size()) {
            client.expect(Wamp.PUBLISHED);
            received.add(device.next().topic());
        }
        assertThat(received).containsExactlyInAnyOrderElementsOf(expected);
    }

    private void checkOutbound(Client client, MqttWireClient device) throws Exception {
        List<BridgeRecord> sent = records("out", false);
        for (int distance : new int[] {-200, -1, 0, 1}) {
            Message probe = Message.of(topic("out", sent.size(), "x"), "x".repeat(1 << 20));
            int overhead = probe.packetSize() - probe.payload().length - 1;
            sent.add(
                    record(
                            probe.topic(),
                            List.of(),
                            generator.bytes(MOSQUITTO_MAX_PACKET_BYTES - overhead + distance)));
        }
        device.subscribe(name + "/out/#");
        for (BridgeRecord record : sent) {
            client.request(
                    Wamp.PUBLISH,
                    Map.of("acknowledge", true),
                    name + ".out",
                    Collections.singletonList(record.payload()),
                    kwargs(record));
        }
        for (int i = 0; i < sent.size(); i++) {
            client.expect(Wamp.PUBLISHED);
        }
        var seen = new ArrayList<Integer>();
        long delivered = awaitDelivered("out", sent.size());
        while (seen.size() < delivered) {
            Message message = device.next();
            BridgeRecord original = sent.get(id(message.topic()));
            assertThat(message.topic()).isEqualTo(original.topic());
            assertThat(Arrays.equals(message.payload(), original.payloadOrEmpty()))
                    .as("payload of %d", id(message.topic()))
                    .isTrue();
            assertThat(
                            message.userProperties().stream()
                                    .filter(property -> !property.getKey().equals("x-bridge-path"))
                                    .toList())
                    .isEqualTo(isMqtt5 ? userProperties(original) : List.of());
            seen.add(id(message.topic()));
        }
        for (Map<String, Object> content : deadLetters("out")) {
            Map<String, Object> kwargs = Caller.dict(content.get("kwargs"));
            int id = id((String) kwargs.get("topic"));
            BridgeRecord original = sent.get(id);
            assertThat(mayBeRejected(original)).as("rejection of the valid event %d", id).isTrue();
            assertThat(kwargs.get("topic")).isEqualTo(original.topic());
            assertThat(
                            Arrays.equals(
                                    binary(Caller.list(content.get("args")).getFirst()),
                                    original.payload()))
                    .isTrue();
            assertThat(
                            Caller.list(kwargs.get("headers")).stream()
                                    .map(Caller::dict)
                                    .map(
                                            header ->
                                                    new RecordHeader(
                                                            new String(
                                                                    binary(header.get("raw_name")),
                                                                    UTF_8),
                                                            binary(header.get("value"))))
                                    .toList())
                    .isEqualTo(original.headers());
            seen.add(id);
        }
        assertThat(seen).doesNotHaveDuplicates().hasSameSizeAs(sent);
        assertThat(delivered).isBetween(sent.size() / 4L, sent.size() - 1L);
    }

    private boolean mayBeRejected(BridgeRecord record) {
        Predicate<String> isInvalid =
                text ->
                        text == null
                                || !text.equals(legal(text))
                                || text.getBytes(UTF_8).length > MAX_STRING_BYTES;
        int addedBytes = isMqtt5 ? MAX_ADDED_BYTES : 0;
        int bareSize =
                new Message(record.topic(), record.payloadOrEmpty(), false, List.of(), Map.of())
                                .packetSize()
                        - 1;
        return isInvalid.test(record.topic())
                || record.topic().contains("+")
                || record.topic().contains("#")
                || bareSize + addedBytes > MOSQUITTO_MAX_PACKET_BYTES
                || (isMqtt5
                        && record.headers().stream()
                                .anyMatch(
                                        header ->
                                                isInvalid.test(header.name())
                                                        || (header.value() != null
                                                                && isInvalid.test(header.text()))));
    }

    /**
     * Returns arbitrary records, followed by some at the length limit of a string.
     *
     * @param areAllLegal whether all records must be legal in MQTT, instead of every other one
     */
    private List<BridgeRecord> records(String direction, boolean areAllLegal) {
        var records = new ArrayList<BridgeRecord>();
        for (int i = 0; i < RecordGenerator.COUNT; i++) {
            BridgeRecord record =
                    generator.record("", List.of(topic(direction, i, generator.text())));
            records.add(areAllLegal || i % 2 == 0 ? legal(record) : record);
        }
        for (int length = MAX_STRING_BYTES - 1;
                length <= MAX_STRING_BYTES + (areAllLegal ? 0 : 1);
                length++) {
            String prefix = topic(direction, records.size(), "😀");
            records.add(
                    record(
                            prefix + "x".repeat(length - prefix.getBytes(UTF_8).length),
                            List.of(),
                            new byte[1]));
            String text = "x".repeat(length);
            records.add(
                    record(
                            topic(direction, records.size(), ""),
                            List.of(RecordHeader.of(text, "")),
                            new byte[1]));
            records.add(
                    record(
                            topic(direction, records.size(), ""),
                            List.of(RecordHeader.of("", text)),
                            new byte[1]));
        }
        records.add(
                record(topic(direction, records.size(), "/".repeat(196)), List.of(), new byte[1]));
        return records;
    }

    private String topic(String direction, int id, String suffix) {
        return name + "/" + direction + "/" + id + "/" + suffix;
    }

    private static int id(String topic) {
        return Integer.parseInt(topic.split("/", 4)[2]);
    }

    private static BridgeRecord record(String topic, List<RecordHeader> headers, byte[] payload) {
        return new BridgeRecord("", topic, null, headers, payload, null, 0, null);
    }

    private static BridgeRecord legal(BridgeRecord record) {
        List<RecordHeader> headers =
                record.headers().stream()
                        .map(
                                header ->
                                        RecordHeader.of(
                                                legal(header.name()),
                                                legal(Objects.toString(header.text(), ""))))
                        .toList();
        return record(legal(record.topic()).replaceAll("[+#]", "%"), headers, record.payload());
    }

    /** Removes the control characters and noncharacters. */
    private static String legal(String text) {
        return text.replaceAll("[\\p{Cc}\\p{IsNoncharacter_Code_Point}]", "");
    }

    private static List<Map.Entry<String, String>> userProperties(BridgeRecord record) {
        return record.headers().stream()
                .map(header -> Map.entry(header.name(), Objects.toString(header.text(), "")))
                .toList();
    }

    /**
     * Repeats each header name as bytes, because JSON is ambiguous for text that starts with NUL.
     */
    private static Map<String, Object> kwargs(BridgeRecord record) {
        var headers = new ArrayList<Object>();
        for (RecordHeader header : record.headers()) {
            var entry =
                    new HashMap<String, Object>(
                            Map.of(
                                    "name",
                                    header.name(),
                                    "raw_name",
                                    header.name().getBytes(UTF_8)));
            entry.put("value", header.value());
            headers.add(entry);
        }
        return Map.of("topic", record.topic(), "headers", headers);
    }

    private static byte[] binary(Object json) {
        return json == null ? null : Base64.getDecoder().decode(((String) json).substring(1));
    }

    /** Waits until all records have an outcome, and returns the number of delivered ones. */
    private long awaitDelivered(String mapping, int total) throws Exception {
        eventually()
                .untilAsserted(
                        () -> {
                            Map<String, Object> status = status(mapping);
                            assertThat(
                                            Stream.of("delivered", "failed")
                                                    .mapToLong(
                                                            key ->
                                                                    ((Number) status.get(key))
                                                                            .longValue())
                                                    .sum())
                                    .as("%s", status)
                                    .isEqualTo(total);
                        });
        return ((Number) status(mapping).get("delivered")).longValue();
    }

    private Map<String, Object> status(String mapping) throws Exception {
        return Caller.dict(admin.sendOk("GET", "/bridges/" + name + "-" + mapping + "/status"));
    }

    private List<Map<String, Object>> deadLetters(String mapping) throws Exception {
        return BridgeInvariant.deadLetters(admin, name + "-" + mapping).stream()
                .map(letter -> Caller.dict(letter.get("content")))
                .toList();
    }
}
