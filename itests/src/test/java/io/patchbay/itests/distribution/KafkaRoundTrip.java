package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;
import io.patchbay.wamp.Dict;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The property test for Kafka: arbitrary records pass from Kafka to a subscriber and back to Kafka,
 * and from a publisher to Kafka. Each must arrive unchanged and in order, or be a dead letter with
 * its original bytes.
 */
final class KafkaRoundTrip {
    /** The mapping {@code parse} accepts only JSON, so most records become its dead letters. */
    static final String MAPPINGS =
"""
{"name": "load", "link": "kafka",
 "from": {"topic_pattern": "any[.].*", "encoding": "raw"},
 "action": {"type": "wamp_publish", "realm": "realm1", "topic": "com.example.any",
   "kwargs": {"topic": "{{record.topic}}", "key": "{{record.key}}",
     "headers": "{{record.header_list}}"}}},
{"name": "copy", "link": "kafka",
 "match": {"realm": "realm1", "topic": "com.example.any"},
 "action": {"topic": "copies", "key": "{{event.kwargs.key}}",
   "headers": "{{event.kwargs.headers}}", "value": "{{event.args |> head}}",
   "options": {"encoding": "raw"}}},
{"name": "parse", "link": "kafka", "dead_letters": {"topic": "rejected"},
 "from": {"topic_pattern": "any[.].*", "encoding": "json"},
 "action": {"type": "wamp_publish", "realm": "realm1", "topic": "com.example.json"}}
""";

    private static final List<String> TOPICS =
            List.of("any.a", "any.B_-..9", "any." + "x".repeat(245));
    private static final String ID = "test-id";
    private static final String WAMP_TOPIC = "com.example.any";

    /** The default {@code max.request.size} of a producer. */
    private static final int REQUEST_LIMIT = 1 << 20;

    private final RecordGenerator generator = new RecordGenerator();
    private final KafkaTopics kafka;
    private final RouterProcess router;
    private final AdminClient admin;

    KafkaRoundTrip(KafkaTopics kafka, RouterProcess router) {
        this.kafka = kafka;
        this.router = router;
        this.admin = AdminClient.of(router);
    }

    /** Runs the test and returns the number of records in the input topics. */
    int run() throws Exception {
        try {
            return check();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("Repeat with " + generator, e);
        }
    }

    private int check() throws Exception {
        List<BridgeRecord> produced = generate("kafka-", TOPICS);
        List<BridgeRecord> published = generate("wamp-", List.of(""));
        kafka.create(Stream.concat(TOPICS.stream(), Stream.of("copies", "rejected")).toList());
        try (Client client =
                Client.overRawSocket(router.port("rawsocket-default"), Format.MSGPACK)) {
            client.subscribe(WAMP_TOPIC);
            kafka.produce(produced);
            var events = new ArrayList<BridgeRecord>();
            while (events.size() < produced.size()) {
                List<Object> event = client.expect(Wamp.EVENT);
                events.add(fromEvent(event.get(4), event.get(5), bytes -> (byte[]) bytes));
            }
            assertThat(events)
                    .allSatisfy(
                            event ->
                                    assertThat(event.topic())
                                            .isEqualTo(find(produced, event).topic()));
            assertAccountedFor(produced, events, List.of());
            for (BridgeRecord record : published) {
                publish(client, record);
            }
        }
        checkCopies(Stream.concat(produced.stream(), published.stream()).toList());
        checkRejected(produced);
        return produced.size();
    }

    /** Returns arbitrary records, with some around the producer's size limit in between. */
    private List<BridgeRecord> generate(String prefix, List<String> topics) {
        var records = new ArrayList<BridgeRecord>();
        for (int i = 0; i < RecordGenerator.COUNT; i++) {
            records.add(generator.record(prefix + i, topics));
        }
        for (int distance : new int[] {-400, -200, -100, 0, 1}) {
            records.add(
                    records.size() / 2,
                    new BridgeRecord(
                            prefix + "limit" + distance,
                            topics.getFirst(),
                            null,
                            new ArrayList<>(),
                            generator.bytes(REQUEST_LIMIT + distance),
                            null,
                            0,
                            Dict.EMPTY));
        }
        // A mapping keeps a run of rejected records until a later one succeeds.
        records.add(records.size() / 2, validJson(prefix + "middle", topics.getFirst()));
        topics.forEach(topic -> records.add(validJson(prefix + "last" + records.size(), topic)));
        records.forEach(record -> record.headers().add(RecordHeader.of(ID, record.id())));
        return records;
    }

    private static BridgeRecord validJson(String id, String topic) {
        return new BridgeRecord(
                id, topic, null, new ArrayList<>(), "1".getBytes(UTF_8), null, 0, Dict.EMPTY);
    }

    private static void publish(Client client, BridgeRecord record) throws IOException {
        var headers = new ArrayList<Object>();
        for (RecordHeader header : record.headers()) {
            var entry = new HashMap<String, Object>(Map.of("name", header.name()));
            entry.put("value", header.value());
            headers.add(entry);
        }
        var kwargs = new HashMap<String, Object>(Map.of("headers", headers));
        kwargs.put("key", record.key());
        client.request(
                Wamp.PUBLISH,
                Map.of("acknowledge", true),
                WAMP_TOPIC,
                Collections.singletonList(record.payload()),
                kwargs);
        client.expect(Wamp.PUBLISHED);
    }

    private void checkCopies(List<BridgeRecord> originals) throws Exception {
        eventually()
                .until(
                        () ->
                                count("copy", "delivered") + count("copy", "failed")
                                        >= originals.size());
        List<BridgeRecord> deadLetters =
                deadLetters("copy", "RecordTooLarge").stream()
                        .map(
                                content ->
                                        fromEvent(
                                                content.get("args"),
                                                content.get("kwargs"),
                                                KafkaRoundTrip::fromJson))
                        .toList();
        assertThat(deadLetters)
                .isNotEmpty()
                .allSatisfy(
                        record ->
                                assertThat(record.payload().length)
                                        .isGreaterThan(REQUEST_LIMIT - 400));
        try (KafkaTopics.Reader copies = kafka.read("copies")) {
            eventually()
                    .until(() -> copies.records().size() + deadLetters.size() >= originals.size());
            assertAccountedFor(originals, copies.records(), deadLetters);
        }
    }

    /** Dead letters move to their topic, apart from those that are too large for the producer. */
    private void checkRejected(List<BridgeRecord> originals) throws Exception {
        eventually()
                .until(
                        () ->
                                count("parse", "delivered") + count("parse", "failed")
                                        >= originals.size());
        long failed = count("parse", "failed");
        assertThat(failed).isBetween(originals.size() / 2L, originals.size() - 1L);
        try (KafkaTopics.Reader rejected = kafka.read("rejected")) {
            eventually()
                    .until(
                            () ->
                                    count("parse", "dead_letters") <= 5
                                            && rejected.records().size()
                                                            + count("parse", "dead_letters")
                                                    == failed);
            for (BridgeRecord record : rejected.records()) {
                assertUnchanged(record, find(originals, record));
                assertThat(record.headerText("x-dead-letter-topic"))
                        .isEqualTo(find(originals, record).topic());
                assertThat(record.headerText("x-dead-letter-cause")).contains("decode");
            }
        }
        assertThat(deadLetters("parse", "decode"))
                .isNotEmpty()
                .allSatisfy(
                        content -> {
                            byte[] payload =
                                    Base64.getDecoder().decode((String) content.get("payload"));
                            assertThat(payload.length).isGreaterThanOrEqualTo(REQUEST_LIMIT - 400);
                            assertThat(
                                            originals.stream()
                                                    .anyMatch(
                                                            original ->
                                                                    Arrays.equals(
                                                                            original.payload(),
                                                                            payload)))
                                    .isTrue();
                        });
    }

    private static void assertAccountedFor(
            List<BridgeRecord> originals,
            List<BridgeRecord> delivered,
            List<BridgeRecord> deadLetters) {
        List<BridgeRecord> all = Stream.concat(delivered.stream(), deadLetters.stream()).toList();
        assertThat(all)
                .extracting(record -> record.headerText(ID))
                .containsExactlyInAnyOrderElementsOf(
                        originals.stream().map(BridgeRecord::id).toList());
        all.forEach(record -> assertUnchanged(record, find(originals, record)));
        delivered.stream()
                .map(record -> find(originals, record))
                .collect(
                        Collectors.groupingBy(
                                BridgeRecord::topic,
                                Collectors.mapping(originals::indexOf, Collectors.toList())))
                .forEach(
                        (topic, positions) ->
                                assertThat(positions).as("order in %s", topic).isSorted());
    }

    /** The router may append headers, but must keep the original ones in order. */
    private static void assertUnchanged(BridgeRecord actual, BridgeRecord original) {
        assertThat(actual.key()).as("key of %s", original.id()).isEqualTo(original.key());
        assertThat(Arrays.equals(actual.payload(), original.payload()))
                .as("payload of %s", original.id())
                .isTrue();
        assertThat(actual.headers())
                .as("headers of %s", original.id())
                .startsWith(original.headers().toArray(RecordHeader[]::new));
    }

    private static BridgeRecord find(List<BridgeRecord> originals, BridgeRecord copy) {
        String id = copy.headerText(ID);
        return originals.stream().filter(record -> record.id().equals(id)).findAny().orElseThrow();
    }

    /**
     * Restores a record from the arguments of an event.
     *
     * @param binary decodes a value that is null or binary
     */
    private static BridgeRecord fromEvent(
            Object args, Object kwargs, Function<Object, byte[]> binary) {
        Function<Object, byte[]> bytes =
                value ->
                        value instanceof String text && !text.startsWith("\0")
                                ? text.getBytes(UTF_8)
                                : binary.apply(value);
        Map<String, Object> fields = Caller.dict(kwargs);
        List<RecordHeader> headers =
                Caller.list(fields.get("headers")).stream()
                        .map(Caller::dict)
                        .map(
                                header ->
                                        new RecordHeader(
                                                (String) header.get("name"),
                                                bytes.apply(header.get("value"))))
                        .toList();
        return new BridgeRecord(
                "",
                (String) fields.get("topic"),
                bytes.apply(fields.get("key")),
                headers,
                binary.apply(Caller.list(args).getFirst()),
                null,
                0,
                Dict.EMPTY);
    }

    private static byte[] fromJson(Object value) {
        return value == null ? null : Base64.getDecoder().decode(((String) value).substring(1));
    }

    /** Returns the contents of all dead letters, and asserts their cause. */
    private List<Map<String, Object>> deadLetters(String mapping, String cause) throws Exception {
        List<Map<String, Object>> deadLetters = BridgeInvariant.deadLetters(admin, mapping);
        deadLetters.forEach(letter -> assertThat(letter.get("cause")).asString().contains(cause));
        return deadLetters.stream().map(letter -> Caller.dict(letter.get("content"))).toList();
    }

    /** Returns a number from the status of a mapping. */
    long count(String mapping, String name) throws Exception {
        return ((Number)
                        Caller.dict(admin.sendOk("GET", "/bridges/" + mapping + "/status"))
                                .get(name))
                .longValue();
    }
}
