package io.patchbay.itests.interop;

import io.patchbay.testkit.TestRouter;
import io.patchbay.testsupport.TestCertificate;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * A {@link TestRouter} for the build under test, with all transports (including TLS) on ephemeral
 * ports. It has the realms {@code realm1}, {@link #RESTRICTED_REALM}, {@link #CHAT_REALM} and those
 * of {@code docs/examples/history} and of the test resource {@code security_config.json}.
 */
final class RunningRouter extends TestRouter {
    /** Records the events of {@code chat.room}. */
    static final String CHAT_REALM = "chat";

    /** A realm that only allows subscribing and calling under {@code com.example.}. */
    static final String RESTRICTED_REALM = "guarded";

    private final TestCertificate certificate;
    private final Path socket;

    private RunningRouter(Path base, TestCertificate certificate, Map<String, String> environment)
            throws IOException {
        withHome(Path.of(System.getProperty("patchbay.distribution"))).withBase(base);
        this.certificate = certificate;
        // The path of a Unix domain socket is limited in length.
        this.socket = Files.createTempDirectory("patchbay").resolve("raw.sock");
        environment.forEach(this::withEnv);
        configure();
    }

    /** Starts a router in the given base directory and waits until it is ready. */
    static RunningRouter start(Path base, TestCertificate certificate) {
        return start(base, certificate, Map.of());
    }

    /** Starts a router with additional environment variables. */
    static RunningRouter start(
            Path base, TestCertificate certificate, Map<String, String> environment) {
        try {
            var router = new RunningRouter(base, certificate, environment);
            router.start();
            return router;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the router again after it has exited. Its listeners get new ports. */
    void restart(Map<String, String> environment) throws IOException {
        environment.forEach(this::withEnv);
        start();
    }

    /** Replaces a shipped bundle with a copy that has another version. */
    void deployWithVersion(String bundle, String version) throws IOException {
        Path jar = base().resolve(bundle + ".jar");
        try (Stream<Path> files = Files.walk(home())) {
            Files.copy(
                    files.filter(file -> file.getFileName().toString().startsWith(bundle + "-"))
                            .findFirst()
                            .orElseThrow(),
                    jar);
        }
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            Path manifest = entries.getPath(JarFile.MANIFEST_NAME);
            String header = "Bundle-Version: ";
            Files.writeString(
                    manifest,
                    Files.readString(manifest).replaceFirst(header + ".*", header + version));
        }
        Files.move(
                jar, Files.createDirectories(base().resolve("deploy")).resolve(jar.getFileName()));
    }

    private void configure() throws IOException {
        withFeature("ubjson", true);
        Files.writeString(etc("realms.json"), realms(etc("realms.json")));
        write("io.patchbay.http-tls", "host = 127.0.0.1\nport = 0\n" + certificate.settings());
        Files.delete(etc("io.patchbay.transport.websocket.cfg"));
        write("io.patchbay.transport.websocket-public", "listener = public\npath = /ws\n");
        write("io.patchbay.transport.websocket-tls", "listener = tls\npath = /ws\n");
        write(
                "io.patchbay.transport.rawsocket-tls",
                "host = 127.0.0.1\nport = 0\n" + certificate.settings());
        Path core = etc("io.patchbay.core.cfg");
        Files.writeString(core, Files.readString(core) + "\nslow.consumer.timeout = 3s\n");
        write("io.patchbay.transport.longpoll", "poll.timeout = 2s\n");
        // Disable login throttling, because the tests fail many logins on purpose.
        write(
                "io.patchbay.security",
                "login.failures.per.address.max = 0\nlogin.failures.per.authid.max = 0\n");
        write("io.patchbay.transport.rawsocket-unix", "port = -1\nunix.path = " + socket + "\n");
    }

    private void write(String pid, String settings) throws IOException {
        Files.writeString(etc(pid + ".cfg"), settings);
    }

    private static String realms(Path shipped) throws IOException {
        String realms = Files.readString(shipped).strip();
        return realms.substring(0, realms.length() - 1)
                + """
                , {
                  "uri": "%s",
                  "authmethods": ["anonymous"],
                  "sources": [
                    { "usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8" }
                  ],
                  "grants": [
                    {
                      "roles": ["anonymous"],
                      "permissions": ["wamp.subscribe", "wamp.call"],
                      "uri": "com.example.",
                      "match": "prefix"
                    }
                  ]
                }, {
                  "uri": "%s",
                  "authmethods": ["anonymous"],
                  "sources": [
                    { "usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8" }
                  ],
                  "grants": [
                    {
                      "roles": ["anonymous"],
                      "permissions": ["wamp.publish", "wamp.subscribe", "wamp.call"],
                      "uri": "",
                      "match": "prefix"
                    }
                  ],
                  "history": [{ "uri": "chat.room" }]
                },
                """
                        .formatted(RESTRICTED_REALM, CHAT_REALM)
                + Files.readString(OrderReader.EXAMPLES.resolve("realm.json"))
                + ","
                + Files.readString(Path.of("src/test/resources/security_config.json"))
                        .strip()
                        .substring(1);
    }

    /** Returns the URL of a transport in the format that agents expect. */
    String url(Transport transport) {
        return switch (transport) {
            case WEBSOCKET -> "ws://127.0.0.1:" + port("http-public") + "/ws";
            case WEBSOCKET_TLS -> "wss://127.0.0.1:" + port("http-tls") + "/ws";
            case LONG_POLL -> "http://127.0.0.1:" + port("http-public") + "/wamp/longpoll";
            case RAW_SOCKET -> "rs://127.0.0.1:" + port("rawsocket-default");
            case RAW_SOCKET_TLS -> "rss://127.0.0.1:" + port("rawsocket-tls");
            case RAW_SOCKET_UNIX -> "unix:" + socket;
        };
    }

    /** Returns the PEM certificate of the TLS listeners. */
    Path certificate() {
        return certificate.certificate();
    }

    @Override
    public void close() {
        super.close();
        try {
            Files.deleteIfExists(socket);
            Files.deleteIfExists(socket.getParent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
