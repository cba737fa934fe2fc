package io.patchbay.itests.brokers;

import io.patchbay.testsupport.Ports;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An MQTT 3.1.1 and 5 broker in a child process, with a plaintext and a TLS listener. Anonymous
 * clients are allowed; the TLS listener requires a client certificate. Artemis also accepts
 * WebSocket on both listeners.
 */
public final class MqttBroker implements AutoCloseable {
    public static final String USER = "alice";
    public static final String PASSWORD = "alice-secret";

    /** The size above which Mosquitto closes the connection of a publisher. */
    public static final int MOSQUITTO_MAX_PACKET_BYTES = 2_000_000;

    private static final byte CONNECT = 0x10;
    private static final int CONNACK_BYTES = 4;
    private static final byte VERSION_3_1_1 = 4;
    private static final byte WILL_OF_QOS_1 = 0b1110;
    private static final byte KEEP_ALIVE_S = 60;

    /** The broker implementation. */
    public enum Kind {
        /** Apache ActiveMQ Artemis; always available. */
        ARTEMIS,

        /** Eclipse Mosquitto; available only if installed. */
        MOSQUITTO
    }

    private final Kind kind;
    private final Path folder;
    private final int plainPort = Ports.reserve();
    private final int tlsPort = Ports.reserve();
    private BrokerProcess process;

    private MqttBroker(Kind kind, Path folder) {
        this.kind = kind;
        this.folder = folder;
    }

    /** Returns Mosquitto if it is installed, because it starts faster, and otherwise Artemis. */
    public static Kind preferredKind() {
        return findMosquitto("mosquitto").isPresent() ? Kind.MOSQUITTO : Kind.ARTEMIS;
    }

    /** Returns the implementations that can run on this machine. */
    public static List<Kind> availableKinds() {
        return checkMosquitto() ? List.of(Kind.values()) : List.of(Kind.ARTEMIS);
    }

    /**
     * Returns whether Mosquitto and its clients are installed, and reports them as missing if not.
     */
    public static boolean checkMosquitto() {
        boolean isInstalled =
                findMosquitto("mosquitto").isPresent()
                        && findMosquitto("mosquitto_sub").isPresent();
        if (!isInstalled) {
            Prerequisite.MOSQUITTO.reportMissing();
        }
        return isInstalled;
    }

    /** Locates a Mosquitto executable, such as {@code mosquitto} or {@code mosquitto_sub}. */
    public static Optional<Path> findMosquitto(String program) {
        return Stream.of("/usr/sbin", "/usr/bin", "/usr/local/sbin", "/usr/local/bin")
                .map(folder -> Path.of(folder, program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /**
     * Starts a broker and waits until it is ready.
     *
     * @param folder the directory for its configuration and log
     * @param certificate PEM certificate, also trusted as a CA
     * @param key PEM private key in PKCS#8 format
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

    /** Returns the plaintext port on 127.0.0.1. */
    public int port() {
        return plainPort;
    }

    /** Returns the log file. Mosquitto logs each connection and subscription. */
    public Path log() {
        return folder.resolve("log");
    }

    /** Returns the TLS port on 127.0.0.1. */
    public int tlsPort() {
        return tlsPort;
    }

    /**
     * Runs {@code mosquitto_sub} until the returned handle is closed.
     *
     * @param output the file that receives one line per message
     */
    public AutoCloseable subscribe(String filter, Path output) {
        return BrokerProcess.startProgram(
                output,
                "",
                findMosquitto("mosquitto_sub").orElseThrow().toString(),
                "-p",
                Integer.toString(plainPort),
                "-q",
                "1",
                "-t",
                filter);
    }

    /** Runs {@code mosquitto_pub}. */
    public void publish(String topic, String message) throws IOException {
        runMosquittoPub("-t", topic, "-m", message);
    }

    /** Publishes each line of the file as one message with QoS 1. */
    public void publishLines(String topic, Path lines) throws IOException {
        publisher("-t", topic, "-l").redirectInput(lines.toFile()).start().onExit().join();
    }

    /** Connects a client with the given will message, then closes its socket without DISCONNECT. */
    public void triggerWill(String topic, String will) throws IOException {
        var connect = new ByteArrayOutputStream();
        var fields = new DataOutputStream(connect);
        fields.writeUTF("MQTT");
        fields.write(new byte[] {VERSION_3_1_1, WILL_OF_QOS_1, 0, KEEP_ALIVE_S});
        fields.writeUTF("mortal");
        fields.writeUTF(topic);
        fields.writeUTF(will);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), plainPort)) {
            socket.getOutputStream().write(new byte[] {CONNECT, (byte) connect.size()});
            connect.writeTo(socket.getOutputStream());
            socket.getInputStream().readNBytes(CONNACK_BYTES);
        }
    }

    private void runMosquittoPub(String... arguments) throws IOException {
        publisher(arguments).start().onExit().join();
    }

    private ProcessBuilder publisher(String... arguments) {
        var command = new ArrayList<String>();
        command.add(findMosquitto("mosquitto_pub").orElseThrow().toString());
        command.addAll(List.of("-p", Integer.toString(plainPort), "-q", "1"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).inheritIO();
    }

    /** Restarts Mosquitto with its dynamic security plug-in, which {@link #deny} requires. */
    public void enableAccessControl() throws IOException {
        Path rules =
                Files.writeString(
                        folder.resolve("access.json"),
                        """
                        {"defaultACLAccess": {"publishClientSend": true, "publishClientReceive": true,
                                              "subscribe": true, "unsubscribe": true},
                         "roles": [{"rolename": "all", "acls": [
                           {"acltype": "publishClientSend", "topic": "$CONTROL/#", "allow": true}]}],
                         "groups": [{"groupname": "all", "roles": [{"rolename": "all"}]}],
                         "clients": [], "anonymousGroup": "all"}
                        """);
        // With an unlimited queue, Mosquitto disconnects a client after refusing its message.
        Files.writeString(
                configuration(),
                "max_queued_messages 100000\n"
                        + "plugin mosquitto_dynamic_security.so\n"
                        + "plugin_opt_config_file "
                        + rules
                        + "\n",
                StandardOpenOption.APPEND);
        kill();
        restart();
    }

    /**
     * Refuses publishing and subscribing to a topic until the result is closed. Both changes
     * disconnect all clients.
     */
    public AutoCloseable deny(String topic) throws IOException {
        changeRules("addRoleACL", topic);
        return () -> changeRules("removeRoleACL", topic);
    }

    private void changeRules(String command, String topic) throws IOException {
        for (String type : List.of("publishClientSend", "subscribeLiteral")) {
            publish(
                    "$CONTROL/dynamic-security/v1",
                    """
                    {"commands": [{"command": "%s", "rolename": "all", "acltype": "%s",
                                   "topic": "%s", "allow": false}]}
                    """
                            .formatted(command, type, topic));
        }
    }

    /**
     * Changes the password of {@link #USER} in Mosquitto, which disconnects that user's clients.
     */
    public void setPassword(String password) throws IOException {
        writePasswordFile(password);
        reloadMosquitto();
    }

    /** Restarts Mosquitto with an ACL file, which {@link #denyTopics} requires. */
    public void enableAclFile() throws IOException {
        Path acl = Files.writeString(folder.resolve("acl"), "topic readwrite #\n");
        // With an unlimited queue, Mosquitto disconnects a client after refusing its message.
        Files.writeString(
                configuration(),
                "max_queued_messages 100000\nacl_file " + acl + "\n",
                StandardOpenOption.APPEND);
        kill();
        restart();
    }

    /**
     * Replaces Mosquitto's ACL by one that lets anonymous clients use all other topics. Unlike
     * {@link #deny}, this keeps clients connected, and refuses no subscription.
     */
    public void denyTopics(String... filters) throws IOException {
        var rules = new ArrayList<String>();
        Stream.of(filters).forEach(filter -> rules.add("topic deny " + filter));
        rules.add("topic readwrite #");
        Files.write(folder.resolve("acl"), rules);
        reloadMosquitto();
    }

    private void reloadMosquitto() throws IOException {
        int logged = Files.readString(log()).length();
        process.hangUp("mosquitto");
        process.awaitLog(log(), "Reloading config", logged);
    }

    /** Kills the broker without a graceful shutdown. All of its state is lost. */
    public void kill() {
        process.close();
    }

    /** Starts the broker again on the same ports. */
    public void restart() {
        Path log = log();
        process =
                switch (kind) {
                    case ARTEMIS ->
                            BrokerProcess.startJava(
                                    ArtemisMain.class.getName(),
                                    log,
                                    "Artemis started",
                                    configuration().toString());
                    case MOSQUITTO ->
                            BrokerProcess.startProgram(
                                    log,
                                    " running",
                                    findMosquitto("mosquitto").orElseThrow().toString(),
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
                                listener.formatted(plainPort),
                                secured.formatted(tlsPort, identity, certificate)));
    }

    private Path writePasswordFile(String password) throws IOException {
        Path passwords = folder.resolve("passwords");
        var command = new ArrayList<String>();
        command.add(findMosquitto("mosquitto_passwd").orElseThrow().toString());
        command.addAll(List.of("-b", "-c", passwords.toString(), USER, password));
        new ProcessBuilder(command).inheritIO().start().onExit().join();
        return passwords;
    }

    private void configureMosquitto(Path certificate, Path key) throws IOException {
        Path passwords = writePasswordFile(PASSWORD);
        Files.writeString(
                configuration(),
                """
                user root
                allow_anonymous true
                password_file %s
                max_queued_messages 0
                max_packet_size %6$d
                set_tcp_nodelay true
                log_type error
                log_type warning
                log_type notice
                log_type information
                log_type subscribe
                listener %d 127.0.0.1
                listener %d 127.0.0.1
                certfile %s
                keyfile %s
                cafile %4$s
                require_certificate true
                """
                        .formatted(
                                passwords,
                                plainPort,
                                tlsPort,
                                certificate,
                                key,
                                MOSQUITTO_MAX_PACKET_BYTES));
    }
}
