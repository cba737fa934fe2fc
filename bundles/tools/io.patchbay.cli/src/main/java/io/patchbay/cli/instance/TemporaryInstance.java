package io.patchbay.cli.instance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.connection.LocalInstance;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A router with a temporary instance directory and ephemeral loopback ports. It is stopped and
 * deleted when it is closed or this process ends.
 */
final class TemporaryInstance implements AutoCloseable {
    private final Environment environment;
    private final RouterProcess router;
    private final Thread shutdownHook = new Thread(this::destroy);
    private @Nullable Process process;
    private boolean isDestroyed;

    /**
     * Creates the directory with the default features and a sample realm. Nothing is taken from the
     * real instance, whose bridges and cluster must not be joined.
     */
    TemporaryInstance(Environment parent) throws IOException {
        Path base = Files.createTempDirectory("patchbay-");
        var merged = new HashMap<>(parent.variables());
        merged.keySet()
                .removeIf(
                        name ->
                                name.startsWith("PATCHBAY_")
                                        && !name.matches("PATCHBAY_(OPTS|\\w+_TIMEOUT_S)"));
        merged.put("PATCHBAY_CONTEXT", "local");
        environment = new Environment(parent.home(), base, merged, parent.terminal());
        router = new RouterProcess(environment, new LocalInstance(base));
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        String loopback = "host = 127.0.0.1\nport = 0\n";
        for (String listener :
                List.of("http-public", "http-admin", "transport.rawsocket-default")) {
            write("io.patchbay." + listener + ".cfg", loopback);
        }
        write("io.patchbay.cluster.cfg", loopback + "node.name = demo\n");
        write("realms.json", resource("realms.json"));
    }

    /** Returns a file of the demo's configuration. */
    static String resource(String name) throws IOException {
        try (InputStream in = TemporaryInstance.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    Environment environment() {
        return environment;
    }

    LocalInstance instance() {
        return router.instance();
    }

    /** Writes a file in {@code etc/}. */
    void write(String name, String content) throws IOException {
        Files.writeString(
                Files.createDirectories(environment.base().resolve("etc")).resolve(name), content);
    }

    /** Selects the same features and deployed jars as another instance. */
    void copyBundlesOf(Path other) throws IOException {
        Path features = other.resolve("etc/features.properties");
        write("features.properties", Files.exists(features) ? Files.readString(features) : "");
        for (Path jar : new LocalInstance(other).list("deploy")) {
            if (jar.toString().endsWith(".jar")) {
                deploy(jar);
            }
        }
    }

    /**
     * Copies a jar to {@code deploy/}, unless the operator has removed it from the installation.
     */
    void deploy(Path jar) throws IOException {
        Path deploy = Files.createDirectories(environment.base().resolve("deploy"));
        if (Files.exists(jar)) {
            Files.copy(jar, deploy.resolve(jar.getFileName()));
        }
    }

    /** Starts the router with additional environment variables and waits until it is ready. */
    void start(Map<String, String> variables) throws IOException, InterruptedException {
        router.awaitReady(spawn(variables));
    }

    private synchronized Process spawn(Map<String, String> variables) throws IOException {
        if (isDestroyed) {
            throw CommandException.failure("canceled");
        }
        process = router.spawn(List.of(), variables);
        return process;
    }

    /** Stops the router gracefully and keeps the directory. */
    void stop() throws IOException, InterruptedException {
        router.stop(
                instance()
                        .process()
                        .orElseThrow(() -> CommandException.failure("the router has exited")));
    }

    /** Returns whether the instance has been closed, or this process is ending. */
    synchronized boolean isDestroyed() {
        return isDestroyed;
    }

    private synchronized void destroy() {
        isDestroyed = true;
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
        try (Stream<Path> files = Files.walk(environment.base())) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            environment.terminal().info("Cannot delete " + environment.base() + ": " + e);
        }
    }

    @Override
    public synchronized void close() {
        if (!isDestroyed) {
            destroy();
            try {
                Runtime.getRuntime().removeShutdownHook(shutdownHook);
            } catch (IllegalStateException e) {
                // The process is already ending.
            }
        }
    }
}
