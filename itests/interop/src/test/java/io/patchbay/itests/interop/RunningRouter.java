package io.patchbay.itests.interop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.testsupport.TestCertificate;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The built distribution, started by its script in a separate base directory, with all transports
 * (including TLS) on ephemeral ports. It has the realms {@code realm1}, {@link #RESTRICTED_REALM}
 * and those of the test resource {@code security_config.json}.
 */
final class RunningRouter implements AutoCloseable {
    /** A realm that only allows subscribing and calling under {@code com.example.}. */
    static final String RESTRICTED_REALM = "guarded";

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final Pattern LISTENING = Pattern.compile(" (\\S+) listens on \\S*:(\\d+) \\(");
    private static final Pattern READY = Pattern.compile(" ready in ");

    private final Path base;
    private final TestCertificate certificate;
    private final Path socket;
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final Process process;

    private RunningRouter(Path base, TestCertificate certificate, Map<String, String> environment)
            throws IOException {
        this.base = base;
        this.certificate = certificate;
        // The path of a Unix domain socket is limited in length.
        this.socket = Files.createTempDirectory("patchbay").resolve("raw.sock");
        Path home = Path.of(System.getProperty("patchbay.distribution", ""));
        configure(home);
        var builder =
                new ProcessBuilder(home.resolve("bin/patchbay").toString(), "run")
                        .redirectErrorStream(true);
        builder.environment()
                .putAll(
                        Map.of(
                                "PATCHBAY_BASE", base.toString(),
                                "PATCHBAY_PUBLIC_HOST", "127.0.0.1",
                                "PATCHBAY_PUBLIC_PORT", "0",
                                "PATCHBAY_ADMIN_PORT", "0",
                                "PATCHBAY_RAWSOCKET_HOST", "127.0.0.1",
                                "PATCHBAY_RAWSOCKET_PORT", "0",
                                "PATCHBAY_CLUSTER_PORT", "0"));
        builder.environment().putAll(environment);
        this.process = builder.start();
        Thread.ofVirtual().name("router").start(this::readOutput);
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
            router.ready.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            return router;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("Router failed to start; see " + base, e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void configure(Path home) throws IOException {
        for (String folder : new String[] {"etc", "deploy"}) {
            copy(home.resolve(folder), base.resolve(folder));
        }
        Path etc = base.resolve("etc");
        Files.writeString(etc.resolve("features.properties"), "ubjson = true\n");
        Files.writeString(etc.resolve("realms.json"), realms(etc.resolve("realms.json")));
        write("io.patchbay.http-tls", "host = 127.0.0.1\nport = 0\n" + certificate.settings());
        Files.delete(etc.resolve("io.patchbay.transport.websocket.cfg"));
        write("io.patchbay.transport.websocket-public", "listener = public\npath = /ws\n");
        write("io.patchbay.transport.websocket-tls", "listener = tls\npath = /ws\n");
        write(
                "io.patchbay.transport.rawsocket-tls",
                "host = 127.0.0.1\nport = 0\n" + certificate.settings());
        Path core = etc.resolve("io.patchbay.core.cfg");
        Files.writeString(core, Files.readString(core) + "\nslow.consumer.timeout = 3s\n");
        // AutobahnJS treats status 202 as a failure.
        write("io.patchbay.transport.longpoll", "success.status = 204\npoll.timeout = 2s\n");
        // Disable login throttling, because the tests fail many logins on purpose.
        write(
                "io.patchbay.security",
                "login.failures.per.address.max = 0\nlogin.failures.per.authid.max = 0\n");
        write("io.patchbay.transport.rawsocket-unix", "port = -1\nunix.path = " + socket + "\n");
    }

    private void write(String pid, String settings) throws IOException {
        Files.writeString(base.resolve("etc").resolve(pid + ".cfg"), settings);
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
                },
                """
                        .formatted(RESTRICTED_REALM)
                + Files.readString(Path.of("src/test/resources/security_config.json"))
                        .strip()
                        .substring(1);
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    /**
     * Copies the router's output to {@code console.log} and scans it for ports and the ready line.
     */
    private void readOutput() {
        try (BufferedReader lines = process.inputReader(UTF_8);
                PrintWriter copy = new PrintWriter(base.resolve("console.log").toFile(), UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                copy.println(line);
                copy.flush();
                Matcher listening = LISTENING.matcher(line);
                if (listening.find()) {
                    ports.put(listening.group(1), Integer.parseInt(listening.group(2)));
                } else if (READY.matcher(line).find()) {
                    ready.complete(null);
                }
            }
        } catch (IOException e) {
            ready.completeExceptionally(e);
        }
        ready.completeExceptionally(new IllegalStateException("Router exited before it was ready"));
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

    /** Returns the TCP port of the named listener. */
    int port(String listener) {
        Integer port = ports.get(listener);
        if (port == null) {
            throw new AssertionError("Listener " + listener + " not found in " + ports);
        }
        return port;
    }

    /** Returns the PEM certificate of the TLS listeners. */
    Path certificate() {
        return certificate.certificate();
    }

    /** Sends SIGTERM to the router. */
    void terminate() {
        process.destroy();
    }

    /** Sends SIGKILL to the router. */
    void kill() {
        process.destroyForcibly();
    }

    /** Waits for the router to exit and returns its exit code. */
    int exitCode() {
        try {
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError("Router did not exit in time; see " + base);
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        terminate();
        try {
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
            Files.deleteIfExists(socket);
            Files.deleteIfExists(socket.getParent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
