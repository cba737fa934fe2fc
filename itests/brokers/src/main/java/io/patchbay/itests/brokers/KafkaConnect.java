package io.patchbay.itests.brokers;

import io.patchbay.testsupport.Ports;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * A standalone Kafka Connect worker in a child process, as the baseline of benchmarks. Its runtime
 * is on the class path only with the Maven profile {@code connect}.
 */
public final class KafkaConnect implements AutoCloseable {
    private static final String CONNECTORS = "io.patchbay.itests.brokers.FileConnectors$";
    private static final String TEXT = "org.apache.kafka.connect.storage.StringConverter";

    private final BrokerProcess process;

    private KafkaConnect(BrokerProcess process) {
        this.process = process;
    }

    /** Returns a connector that sends the lines that are appended to a file to a topic. */
    public static Map<String, String> source(Path file, String topic) {
        return Map.of(
                "connector.class",
                CONNECTORS + "LineSource",
                "file",
                file.toString(),
                "topic",
                topic);
    }

    /** Returns a connector that writes the records of a topic to a file, one per line. */
    public static Map<String, String> sink(String topic, Path file) {
        return Map.of(
                "connector.class",
                CONNECTORS + "LineSink",
                "file",
                file.toString(),
                "topics",
                topic);
    }

    /** Starts a worker without waiting for its connectors. */
    public static KafkaConnect start(
            Path folder,
            KafkaBroker broker,
            List<Map<String, String>> connectors,
            String... jvmOptions)
            throws IOException {
        if (!BrokerProcess.classPath().contains("connect-runtime")) {
            throw new IllegalStateException("Kafka Connect is missing; run Maven with -Pconnect");
        }
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(jvmOptions));
        command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
        command.addAll(
                List.of(
                        "-cp",
                        BrokerProcess.classPath(),
                        "org.apache.kafka.connect.cli.ConnectStandalone"));
        command.add(
                write(
                        folder,
                        "worker",
                        Map.of(
                                "bootstrap.servers",
                                broker.plainEndpoint(),
                                "key.converter",
                                TEXT,
                                "value.converter",
                                TEXT,
                                "plugin.discovery",
                                "only_scan",
                                "offset.storage.file.filename",
                                folder.resolve("offsets").toString(),
                                "offset.flush.interval.ms",
                                "1000",
                                "listeners",
                                "http://127.0.0.1:" + Ports.reserve())));
        for (int i = 0; i < connectors.size(); i++) {
            command.add(write(folder, folder.getFileName() + "-" + i, connectors.get(i)));
        }
        return new KafkaConnect(
                BrokerProcess.startProgram(
                        folder.resolve("connect.log"), "", command.toArray(String[]::new)));
    }

    private static String write(Path folder, String name, Map<String, String> settings)
            throws IOException {
        var properties = new Properties();
        properties.putAll(settings);
        properties.put("name", name);
        Path file = folder.resolve(name + ".properties");
        try (Writer out = Files.newBufferedWriter(file)) {
            properties.store(out, null);
        }
        return file.toString();
    }

    /** Returns the worker's JVM, or throws if it is not running. */
    public ProcessHandle handle() {
        return process.child("java");
    }

    @Override
    public void close() {
        process.close();
    }
}
