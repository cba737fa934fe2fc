package io.patchbay.itests.distribution;

import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Moves records of 256 bytes through Kafka mappings with the plainest settings. It is a RawSocket
 * client that only counts what it receives, so that it leaves the CPU to the router.
 */
final class KafkaWorkload implements AutoCloseable {
    static final String VALUE = "x".repeat(256);

    private static final int BUFFER_BYTES = 1 << 20;

    private final Client client;
    private final Socket socket;
    private final AtomicLong received = new AtomicLong();

    /** Connects to a running router, and subscribes to the events of all inbound mappings. */
    KafkaWorkload(RouterProcess router) throws IOException {
        client = Client.overRawSocket(router.port("rawsocket-default"), Format.JSON);
        client.request(Wamp.SUBSCRIBE, Map.of("match", "prefix"), "in.");
        client.expect(Wamp.SUBSCRIBED);
        socket = client.connection().socket();
        socket.setSoTimeout(0);
        Thread.ofPlatform().daemon().start(this::countMessages);
    }

    private void countMessages() {
        try {
            var in =
                    new DataInputStream(
                            new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
            while (true) {
                int header = in.readInt();
                in.skipNBytes(header & 0xFF_FFFF);
                received.addAndGet(header >>> 24 == 0 ? 1 : 0);
            }
        } catch (IOException e) {
            // The connection has ended, so the count stops.
        }
    }

    /** Returns the number of events and acknowledgements so far. */
    long received() {
        return received.get();
    }

    /** Encodes acknowledged publications, the given number for each outbound mapping. */
    static byte[] burst(int mappings, int eventsEach) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var frames = new DataOutputStream(bytes);
        for (int i = 0; i < mappings * eventsEach; i++) {
            byte[] message =
                    Format.JSON.write(
                            List.of(
                                    Wamp.PUBLISH,
                                    i + 2,
                                    Map.of("acknowledge", true),
                                    "out.m" + i % mappings,
                                    List.of(VALUE)));
            frames.writeInt(message.length);
            frames.write(message);
        }
        return bytes.toByteArray();
    }

    void publish(byte[] burst) throws IOException {
        socket.getOutputStream().write(burst);
    }

    /** Appends records to a Kafka topic. */
    static void produce(KafkaBroker broker, String topic, int records) {
        var text = new StringSerializer();
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        broker.plainEndpoint(),
                        "linger.ms",
                        20,
                        "batch.size",
                        256 << 10,
                        "max.in.flight.requests.per.connection",
                        1);
        try (var producer = new KafkaProducer<>(config, text, text)) {
            for (int i = 0; i < records; i++) {
                var unused = producer.send(new ProducerRecord<>(topic, VALUE));
            }
        }
    }

    static String outbound(int number, String topic, int copies) {
        return """
                {"name": "out%1$d", "link": "kafka", "match": {"realm": "realm1", "topic": "out.m%1$d"},
                 "queue": {"copies": %3$d},
                 "action": {"topic": "%2$s", "value": "{{event.args |> head}}", "options": {"encoding": "string"}}}
                """
                .formatted(number, topic, copies);
    }

    /** Each mapping has its own consumer group, so all read the whole topic. */
    static String inbound(int number, String topic) {
        return """
                {"name": "%2$s-%1$d", "link": "kafka", "from": {"topics": "%2$s", "encoding": "string"},
                 "action": {"type": "wamp_publish", "realm": "realm1", "topic": "in.m%1$d"}}
                """
                .formatted(number, topic);
    }

    /** Returns the content of {@code bridges.json}. */
    static String bridges(KafkaBroker broker, int count, IntFunction<String> mapping) {
        return """
                {"links": [{"name": "kafka", "connector": "kafka", "endpoints": "%s"}], "mappings": %s}
                """
                .formatted(
                        broker.plainEndpoint(),
                        IntStream.range(0, count).mapToObj(mapping).toList());
    }

    @Override
    public void close() {
        client.close();
    }
}
