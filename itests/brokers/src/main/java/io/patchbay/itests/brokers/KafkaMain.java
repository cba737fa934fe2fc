package io.patchbay.itests.brokers;

import kafka.Kafka;
import kafka.tools.StorageTool;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Entry point of a {@link KafkaBroker} process. The arguments are the configuration file, the
 * plaintext endpoint and the allowed JWKS URL.
 */
final class KafkaMain {
    private KafkaMain() {}

    public static void main(String[] arguments) {
        String file = arguments[0];
        BrokerProcess.readParentCommands(line -> execute(arguments[1], line.split(" ", 3)));
        System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls", arguments[2]);
        if (!Files.exists(Path.of(file).resolveSibling("data"))) {
            format(file);
        }
        Kafka.main(new String[] {file});
    }

    /**
     * Executes {@code create TOPIC PARTITIONS}, {@code count TOPIC N} or {@code produce TOPIC
     * VALUE}.
     */
    private static void execute(String endpoint, String... command) {
        Map<String, Object> settings = Map.of("bootstrap.servers", endpoint);
        try {
            switch (command[0]) {
                case "create" -> create(settings, command[1], Integer.parseInt(command[2]));
                case "count" ->
                        produce(
                                settings,
                                IntStream.range(0, Integer.parseInt(command[2]))
                                        .mapToObj(number -> numberedRecord(command[1], number)));
                default ->
                        produce(settings, Stream.of(new ProducerRecord<>(command[1], command[2])));
            }
            System.out.println("done " + String.join(" ", command));
        } catch (InterruptedException | ExecutionException e) {
            System.out.println("failed " + String.join(" ", command) + ": " + e);
        }
    }

    private static void create(Map<String, Object> settings, String topic, int partitions)
            throws InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(settings)) {
            var newTopic = new NewTopic(topic, Optional.of(partitions), Optional.empty());
            admin.createTopics(List.of(newTopic)).all().get();
        }
    }

    private static ProducerRecord<String, String> numberedRecord(String topic, int number) {
        return new ProducerRecord<>(
                topic, Integer.toString(number % KafkaBroker.KEYS), Integer.toString(number));
    }

    private static void produce(
            Map<String, Object> settings, Stream<ProducerRecord<String, String>> records)
            throws InterruptedException, ExecutionException {
        var serializer = new StringSerializer();
        try (var producer = new KafkaProducer<>(settings, serializer, serializer)) {
            for (Future<RecordMetadata> sent : records.map(producer::send).toList()) {
                sent.get();
            }
        }
    }

    private static void format(String file) {
        String user = "[name=" + KafkaBroker.USER + ",password=" + KafkaBroker.PASSWORD + "]";
        int code =
                StorageTool.execute(
                        new String[] {
                            "format",
                            "--config",
                            file,
                            "--cluster-id",
                            "cGF0Y2hiYXktdGVzdHMtMQ",
                            "--add-scram",
                            "SCRAM-SHA-256=" + user,
                            "--add-scram",
                            "SCRAM-SHA-512=" + user
                        },
                        System.out);
        if (code != 0) {
            throw new IllegalStateException("Failed to format the Kafka storage directory");
        }
    }
}
