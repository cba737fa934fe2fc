package io.patchbay.bench.load;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A Patchbay process with its own base directory that listens on free loopback ports. */
final class ClusterNode {
    static final String REALM = "realm1";
    static final String USER = "bench";

    private static final int METRICS_TIMEOUT_MS = 60_000;
    private static final String ADMIN_PASSWORD = UUID.randomUUID().toString();
    private static final String REALMS =
            """
            [{"uri": "%1$s", "authmethods": ["trust"], "users": [{"username": "%2$s"}],
              "sources": [{"usernames": "all", "authmethod": "trust", "cidr": "127.0.0.1/32"}],
              "grants": [{"roles": ["%2$s"], "uri": "", "match": "prefix",
                "permissions": ["wamp.register", "wamp.call"]}]}]
            """
                    .formatted(REALM, USER);

    private final Path log;
    private final Path readyFile;
    private final ProcessBuilder builder;
    private volatile @Nullable Process process;

    ClusterNode(Path distribution, Path base, String seeds) throws IOException {
        Path etc = Files.createDirectories(base.resolve("etc"));
        try (var files = Files.newDirectoryStream(distribution.resolve("etc"))) {
            for (Path file : files) {
                Files.copy(file, etc.resolve(file.getFileName()));
            }
        }
        Files.writeString(etc.resolve("realms.json"), REALMS);
        Files.createSymbolicLink(base.resolve("deploy"), distribution.resolve("deploy"));
        log = base.resolve("console.log");
        readyFile = base.resolve("data/ready");
        builder = new ProcessBuilder(distribution.resolve("bin/patchbay").toString(), "run");
        builder.redirectErrorStream(true).redirectOutput(log.toFile());
        Map<String, String> environment = builder.environment();
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("PATCHBAY_BASE", base.toString());
        environment.put("PATCHBAY_NODE_NAME", String.valueOf(base.getFileName()));
        environment.put("PATCHBAY_CLUSTER_SEEDS", seeds);
        environment.put("PATCHBAY_ADMIN_PASSWORD", ADMIN_PASSWORD);
        for (String listener : List.of("ADMIN", "PUBLIC", "RAWSOCKET", "CLUSTER")) {
            environment.put("PATCHBAY_" + listener + "_HOST", "127.0.0.1");
            environment.put("PATCHBAY_" + listener + "_PORT", "0");
        }
    }

    /** Starts or restarts the process without waiting until it is ready. */
    void start() throws IOException {
        Files.deleteIfExists(readyFile);
        process = builder.start();
    }

    boolean isReady() {
        if (!process().isAlive()) {
            throw new LoadRunException("a node exited during startup; see " + log);
        }
        return Files.exists(readyFile);
    }

    Process process() {
        return Objects.requireNonNull(process);
    }

    /** Returns {@code host:port} of a listener of a node that is ready. */
    String address(String listener) throws IOException {
        Matcher line =
                Pattern.compile(listener + " listens on \\S*:(\\d+)")
                        .matcher(Files.readString(log));
        if (!line.find()) {
            throw new LoadRunException("no address of listener " + listener + " in " + log);
        }
        return "127.0.0.1:" + line.group(1);
    }

    /** Returns the sum of all samples of a metric. */
    double metric(String name) {
        try {
            URI uri = URI.create("http://" + address("http-admin") + "/metrics");
            URLConnection connection = uri.toURL().openConnection();
            connection.setReadTimeout(METRICS_TIMEOUT_MS);
            try (InputStream body = connection.getInputStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                        .map(line -> line.substring(line.lastIndexOf(' ')))
                        .mapToDouble(Double::parseDouble)
                        .reduce(Double::sum)
                        .orElseThrow(() -> new LoadRunException("no metric " + name));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void signal(String name) throws IOException {
        Process kill =
                new ProcessBuilder("kill", "-" + name, Long.toString(process().pid())).start();
        if (kill.onExit().join().exitValue() != 0) {
            throw new LoadRunException("cannot send SIG" + name + " to process " + process().pid());
        }
    }

    /** Kills the process, if it was started, and waits until it has exited. */
    void kill() {
        Process current = process;
        if (current != null) {
            current.destroyForcibly().onExit().join();
        }
    }
}
