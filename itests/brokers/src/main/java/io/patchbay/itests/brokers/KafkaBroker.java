package io.patchbay.itests.brokers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.testsupport.Ports;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;

/**
 * An Apache Kafka broker in a child process, with automatic topic creation disabled. It has
 * listeners for plaintext, TLS (with optional client certificates) and SASL (PLAIN, SCRAM,
 * OAUTHBEARER), and an OAuth 2 token server. Startup takes several seconds, so the tests of a
 * module share one broker.
 */
public final class KafkaBroker implements AutoCloseable {
    /** The user for SASL PLAIN and SCRAM. OAUTHBEARER accepts any unsecured token. */
    public static final String USER = "alice";

    public static final String PASSWORD = "alice-secret";

    /** The number of distinct keys that {@link #produceSequence} uses. */
    public static final int KEYS = 50;

    private final Path folder;
    private final int plainPort = Ports.reserve();
    private final int tlsPort = Ports.reserve();
    private final int saslPort = Ports.reserve();
    private final int oauthPort = Ports.reserve();
    private final TokenServer tokenServer;
    private BrokerProcess process;

    private KafkaBroker(Path folder) {
        this.folder = folder;
        try {
            this.tokenServer = new TokenServer();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Starts a broker and waits until it is ready.
     *
     * @param folder the directory for its configuration, data and log
     * @param certificate PEM certificate, also trusted as a CA
     * @param key PEM private key in PKCS#8 format
     */
    public static KafkaBroker start(Path folder, Path certificate, Path key) {
        var broker = new KafkaBroker(folder);
        try {
            String identity = Files.readString(key) + Files.readString(certificate);
            Files.writeString(folder.resolve("identity.pem"), identity);
            Files.writeString(broker.properties(), broker.configuration(certificate));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        broker.restart();
        return broker;
    }

    private Path properties() {
        return folder.resolve("server.properties");
    }

    /** Returns the {@code host:port} of the plaintext listener. */
    public String plainEndpoint() {
        return "127.0.0.1:" + plainPort;
    }

    public String tlsEndpoint() {
        return "127.0.0.1:" + tlsPort;
    }

    /** Returns the {@code host:port} of the SASL_PLAINTEXT listener. */
    public String saslEndpoint() {
        return "127.0.0.1:" + saslPort;
    }

    /**
     * Returns the {@code host:port} of the plaintext listener that requires a token from the {@link
     * TokenServer}.
     */
    public String oauthEndpoint() {
        return "127.0.0.1:" + oauthPort;
    }

    public TokenServer tokenServer() {
        return tokenServer;
    }

    /** Kills the broker without a graceful shutdown. Its data survives a {@link #restart}. */
    public void kill() {
        process.close();
    }

    /** Starts the broker again on the same ports. */
    public void restart() {
        process =
                BrokerProcess.startJava(
                        KafkaMain.class.getName(),
                        log(),
                        "Kafka Server started",
                        properties().toString(),
                        plainEndpoint(),
                        tokenServer.jwksUrl());
    }

    private Path log() {
        return folder.resolve("log");
    }

    public void createTopic(String topic, int partitions) {
        execute("create " + topic + " " + partitions);
    }

    /**
     * Runs {@code kafka-console-consumer} from the beginning of the topic until the returned handle
     * is closed.
     *
     * @param output the file that receives one line per record
     */
    public AutoCloseable consume(String topic, Path output) {
        return BrokerProcess.startJava(
                "org.apache.kafka.tools.consumer.ConsoleConsumer",
                output,
                "",
                "--bootstrap-server",
                plainEndpoint(),
                "--topic",
                topic,
                "--from-beginning",
                "--timeout-ms",
                "300000");
    }

    /**
     * Produces records with consecutive numbers from 0, each keyed by its number modulo {@link
     * #KEYS}.
     */
    public void produceSequence(String topic, int records) {
        execute("count " + topic + " " + records);
    }

    /**
     * Simulates disk corruption by flipping one bit of the given text in the log of partition 0.
     */
    public void corruptRecord(String topic, String text) {
        Path file = folder.resolve("data").resolve(topic + "-0").resolve("0".repeat(20) + ".log");
        try (var log = new RandomAccessFile(file.toFile(), "rw")) {
            byte[] bytes = new byte[(int) log.length()];
            log.readFully(bytes);
            int offset = new String(bytes, ISO_8859_1).indexOf(text);
            log.seek(offset);
            log.write(bytes[offset] ^ 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a record like {@code kafka-console-producer}. */
    public void produce(String topic, String value) {
        execute("produce " + topic + " " + value);
    }

    private void execute(String command) {
        process.sendCommand(command);
        process.awaitLog(log(), "done " + command);
    }

    @Override
    public void close() {
        kill();
        tokenServer.close();
    }

    private String configuration(Path caFile) {
        return """
        process.roles=broker,controller
        node.id=1
        controller.quorum.voters=1@127.0.0.1:%1$d
        controller.listener.names=CONTROLLER
        listeners=CONTROLLER://127.0.0.1:%1$d,PLAIN://127.0.0.1:%2$d,TLS://127.0.0.1:%3$d,SASL://127.0.0.1:%4$d,TOKEN://127.0.0.1:%9$d
        listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAIN:PLAINTEXT,TLS:SSL,SASL:SASL_PLAINTEXT,TOKEN:SASL_PLAINTEXT
        inter.broker.listener.name=PLAIN
        log.dirs=%5$s/data
        auto.create.topics.enable=false
        log.retention.ms=-1
        group.initial.rebalance.delay.ms=0
        offsets.topic.num.partitions=1
        offsets.topic.replication.factor=1
        transaction.state.log.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        share.coordinator.state.topic.num.partitions=1
        share.coordinator.state.topic.replication.factor=1
        share.coordinator.state.topic.min.isr=1
        log.cleaner.dedupe.buffer.size=2000000
        ssl.keystore.type=PEM
        ssl.keystore.location=%5$s/identity.pem
        ssl.truststore.type=PEM
        ssl.truststore.location=%6$s
        ssl.client.auth=requested
        sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER
        listener.name.sasl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_%7$s="%8$s";
        listener.name.sasl.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
        listener.name.sasl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
        listener.name.sasl.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";
        listener.name.token.sasl.enabled.mechanisms=OAUTHBEARER
        listener.name.token.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";
        listener.name.token.oauthbearer.sasl.server.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler
        sasl.oauthbearer.jwks.endpoint.url=%10$s
        sasl.oauthbearer.expected.issuer=%11$s
        sasl.oauthbearer.expected.audience=%12$s
        """
                .formatted(
                        Ports.reserve(),
                        plainPort,
                        tlsPort,
                        saslPort,
                        folder,
                        caFile,
                        USER,
                        PASSWORD,
                        oauthPort,
                        tokenServer.jwksUrl(),
                        TokenServer.ISSUER,
                        TokenServer.AUDIENCE);
    }
}
