package io.patchbay.itests.brokers;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An MQTT broker that speaks versions 3.1.1 and 5, in the clear and over TLS. Whoever gives no name
 * comes in as well; over TLS a client certificate is needed.
 */
public final class MqttBroker implements AutoCloseable {
    public static final String USER = "alice";
    public static final String PASSWORD = "alice-secret";

    private static final byte CONNECT = 0x10;
    private static final int CONNACK_BYTES = 4;
    private static final byte VERSION_3_1_1 = 4;
    private static final byte WILL_OF_QOS_1 = 0b1110;
    private static final byte KEEP_ALIVE_S = 60;

    /** Which broker it is. */
    public enum Kind {
        /** Apache ActiveMQ Artemis; always there. */
        ARTEMIS,

        /** Eclipse Mosquitto, where the machine has it. */
        MOSQUITTO
    }

    private final Kind kind;
    private final Path folder;
    private final int plain = BrokerProcess.freePort();
    private final int tls = BrokerProcess.freePort();
    private BrokerProcess process;

    private MqttBroker(Kind kind, Path folder) {
        this.kind = kind;
        this.folder = folder;
    }

    /** Those that this machine can run. */
    public static List<Kind> kinds() {
        return checkMosquitto() ? List.of(Kind.values()) : List.of(Kind.ARTEMIS);
    }

    /**
     * Returns whether Mosquitto and its clients are installed, and reports them as missing if not.
     */
    public static boolean checkMosquitto() {
        boolean isInstalled =
                mosquitto("mosquitto").isPresent() && mosquitto("mosquitto_sub").isPresent();
        if (!isInstalled) {
            Prerequisite.MOSQUITTO.reportMissing();
        }
        return isInstalled;
    }

    /** A program of Mosquitto's: {@code mosquitto}, {@code mosquitto_sub}… */
    public static Optional<Path> mosquitto(String program) {
        return Stream.of("/usr/sbin", "/usr/bin", "/usr/local/sbin", "/usr/local/bin")
                .map(folder -> Path.of(folder, program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /**
     * Starts one; returns once it is ready.
     *
     * @param folder where it keeps its files
     * @param certificate PEM file, also trusted as an authority
     * @param key PEM file, PKCS#8
     */
    public static MqttBroker start(Kind kind, Path folder, Path certificate, Path key) {
        var broker = new MqttBroker(kind, folder);
        try {
            switch (kind) {
                case ARTEMIS -> broker.configureArtemis(certificate, key);
                case MOSQUITTO -> broker.configureMosquitto(certificate, key);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        broker.restart();
        return broker;
    }

    /** Where it listens in the clear, on 127.0.0.1. */
    public int port() {
        return plain;
    }

    /** Where it listens with TLS, on 127.0.0.1. */
    public int tlsPort() {
        return tls;
    }

    /**
     * Runs {@code mosquitto_sub} until it is closed.
     *
     * @param output the file that it writes to: a line for each message
     */
    public AutoCloseable subscribe(String filter, Path output) {
        return BrokerProcess.program(
                output,
                "",
                mosquitto("mosquitto_sub").orElseThrow().toString(),
                "-p",
                Integer.toString(plain),
                "-q",
                "1",
                "-t",
                filter);
    }

    /** Runs {@code mosquitto_pub}. */
    public void publish(String topic, String message) throws IOException {
        tell("-t", topic, "-m", message);
    }

    /** Publishes each line of the file as one message with QoS 1. */
    public void publishLines(String topic, Path lines) throws IOException {
        publisher("-t", topic, "-l").redirectInput(lines.toFile()).start().onExit().join();
    }

    /** The same with a message that the broker is to keep for whoever subscribes. */
    public void retain(String topic, String message) throws IOException {
        tell("-r", "-t", topic, "-m", message);
    }

    /** A client whose will that is connects, and is gone without a word. */
    public void leave(String topic, String will) throws IOException {
        var connect = new ByteArrayOutputStream();
        var fields = new DataOutputStream(connect);
        fields.writeUTF("MQTT");
        fields.write(new byte[] {VERSION_3_1_1, WILL_OF_QOS_1, 0, KEEP_ALIVE_S});
        fields.writeUTF("mortal");
        fields.writeUTF(topic);
        fields.writeUTF(will);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), plain)) {
            socket.getOutputStream().write(new byte[] {CONNECT, (byte) connect.size()});
            connect.writeTo(socket.getOutputStream());
            socket.getInputStream().readNBytes(CONNACK_BYTES);
        }
    }

    private void tell(String... what) throws IOException {
        publisher(what).start().onExit().join();
    }

    private ProcessBuilder publisher(String... what) {
        var command = new ArrayList<String>();
        command.add(mosquitto("mosquitto_pub").orElseThrow().toString());
        command.addAll(List.of("-p", Integer.toString(plain), "-q", "1"));
        command.addAll(List.of(what));
        return new ProcessBuilder(command).inheritIO();
    }

    /** Ends it as a power cut would. It forgets all that it had. */
    public void kill() {
        process.close();
    }

    /** Starts it again, on the same ports. */
    public void restart() {
        Path log = folder.resolve("log");
        process =
                switch (kind) {
                    case ARTEMIS ->
                            BrokerProcess.java(
                                    ArtemisMain.class.getName(),
                                    log,
                                    "Artemis started",
                                    configuration().toString());
                    case MOSQUITTO ->
                            BrokerProcess.program(
                                    log,
                                    " running",
                                    mosquitto("mosquitto").orElseThrow().toString(),
                                    "-c",
                                    configuration().toString());
                };
    }

    @Override
    public void close() {
        kill();
    }

    private Path configuration() {
        return folder.resolve("broker.conf");
    }

    private void configureArtemis(Path certificate, Path key) throws IOException {
        Path identity = folder.resolve("identity.pem");
        Files.writeString(identity, Files.readString(key) + Files.readString(certificate));
        String listener = "tcp://127.0.0.1:%d?protocols=MQTT";
        String secured =
                listener
                        + ";sslEnabled=true;keyStoreType=PEM;keyStorePath=%s;trustStoreType=PEMCA"
                        + ";trustStorePath=%s;needClientAuth=true";
        Files.writeString(
                configuration(),
                "plain = %s%ntls = %s%n"
                        .formatted(
                                listener.formatted(plain),
                                secured.formatted(tls, identity, certificate)));
    }

    private void configureMosquitto(Path certificate, Path key) throws IOException {
        Path passwords = folder.resolve("passwords");
        var command = new ArrayList<String>();
        command.add(mosquitto("mosquitto_passwd").orElseThrow().toString());
        command.addAll(List.of("-b", "-c", passwords.toString(), USER, PASSWORD));
        new ProcessBuilder(command).inheritIO().start().onExit().join();
        Files.writeString(
                configuration(),
                """
                user root
                allow_anonymous true
                password_file %s
                max_queued_messages 0
                set_tcp_nodelay true
                listener %d 127.0.0.1
                listener %d 127.0.0.1
                certfile %s
                keyfile %s
                cafile %4$s
                require_certificate true
                """
                        .formatted(passwords, plain, tls, certificate, key));
    }
}
