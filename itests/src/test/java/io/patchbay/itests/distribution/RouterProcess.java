package io.patchbay.itests.distribution;

import static org.awaitility.Awaitility.await;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.patchbay.itests.client.PluginJar;
import io.patchbay.json.Json;

import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The built distribution, run by its script with listeners on ephemeral loopback ports and its
 * console output captured. The name of its base directory contains spaces and an apostrophe to test
 * shell quoting.
 */
public final class RouterProcess implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(180);
    private static final int EXIT_TIMEOUT_S = 120;
    private static final Pattern LISTENING =
            Pattern.compile("([a-z0-9-]+) listens on \\S*:(\\d+) \\(t(?:cp|ls)\\)");

    private static final Pattern BRIDGE_LINK = Pattern.compile("Link \\S+ is open \\(");

    private Path home;
    private final Path base;
    private final Path output;
    private final String options;
    private final Map<String, String> variables = new HashMap<>();
    private List<String> commandPrefix = List.of();
    private Process process;
    private int logMark;

    private RouterProcess(Path home, Path folder, String options) throws IOException {
        this.home = home;
        this.base = Files.createDirectories(folder.resolve("an operator's folder"));
        this.output = folder.resolve("output.txt");
        this.options = options;
        for (String name : List.of("etc", "deploy")) {
            copy(home.resolve(name), Files.createDirectories(base.resolve(name)));
        }
        Files.writeString(etc("patchbay.properties"), "watch.interval = 100ms\n");
    }

    /**
     * Copies {@code etc/} and {@code deploy/} to a new base directory without starting the router.
     */
    public static RouterProcess in(Path folder, String... jvmOptions) throws IOException {
        Path home = Path.of(System.getProperty("patchbay.distribution"));
        return new RouterProcess(home, folder, String.join(" ", jvmOptions));
    }

    /**
     * Prepares a base directory for the distribution in {@code home}, which may be another build.
     */
    public static RouterProcess of(Path home, Path folder) throws IOException {
        return new RouterProcess(home, folder, "");
    }

    /** Simulates an upgrade: the next start uses the build under test and its plug-ins. */
    public void upgrade() throws IOException {
        home = Path.of(System.getProperty("patchbay.distribution"));
        Path deploy = base.resolve("deploy");
        try (Stream<Path> jars = Files.list(deploy)) {
            for (Path jar : jars.toList()) {
                Files.delete(jar);
            }
        }
        copy(home.resolve("deploy"), deploy);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    /** Sets an environment variable. */
    public RouterProcess withEnv(String variable, String value) {
        variables.put(variable, value);
        return this;
    }

    /** Sets a wrapper command to which the router's command line is appended. */
    public RouterProcess withCommandPrefix(String... command) {
        commandPrefix = List.of(command);
        return this;
    }

    /** Starts the router and waits until it is ready. */
    public RouterProcess start() throws IOException {
        return startUntil(" ready in ");
    }

    /** Starts the router and waits until it logs that it is not ready. */
    public RouterProcess startExpectingNotReady() throws IOException {
        return startUntil(" is not ready: ");
    }

    private RouterProcess startUntil(String logText) throws IOException {
        process = script("run").redirectOutput(output.toFile()).start();
        logMark = 0;
        try {
            await().atMost(START_TIMEOUT)
                    .until(() -> log().contains(logText) || !process.isAlive());
        } catch (ConditionTimeoutException e) {
            kill(); // the caller has no handle with which to stop it
            throw new AssertionError("Router did not log '" + logText + "':\n" + log(), e);
        }
        if (!process.isAlive()) {
            throw new AssertionError("Router exited during startup:\n" + log());
        }
        return this;
    }

    /** Returns a process builder for {@code bin/patchbay} with the given command. */
    public ProcessBuilder script(String command) {
        var line = new ArrayList<>(commandPrefix);
        line.addAll(List.of(home.resolve("bin/patchbay").toString(), command));
        var builder = new ProcessBuilder(line);
        builder.redirectErrorStream(true);
        var environment = builder.environment();
        environment.put("PATCHBAY_BASE", base.toString());
        environment.put("PATCHBAY_OPTS", options);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        for (String listener : List.of("ADMIN", "PUBLIC", "RAWSOCKET", "CLUSTER")) {
            environment.put("PATCHBAY_" + listener + "_HOST", "127.0.0.1");
            environment.put("PATCHBAY_" + listener + "_PORT", "0");
        }
        environment.putAll(variables);
        return builder;
    }

    public Path base() {
        return base;
    }

    /** Returns the path of a file in {@code etc/}. */
    public Path etc(String name) {
        return base.resolve("etc").resolve(name);
    }

    /** Returns the path of a plug-in's jar in {@code deploy/}. */
    public Path deployed(String bundle) {
        return base.resolve("deploy").resolve(bundle + ".jar");
    }

    /** Returns the path of a bundle's original jar in the distribution. */
    public Path shipped(String bundle) throws IOException {
        return PluginJar.shipped(home, bundle);
    }

    /** Enables or disables a feature that {@code features.properties} does not set yet. */
    public RouterProcess withFeature(String feature, boolean enabled) throws IOException {
        String line = feature + " = " + enabled + "\n";
        Files.writeString(etc("features.properties"), line, StandardOpenOption.APPEND);
        return this;
    }

    /** Runs a bundle from {@code deploy/} instead of its feature, so that it can be undeployed. */
    public RouterProcess withDeployed(String bundle, String feature) throws IOException {
        deploy(bundle);
        return withFeature(feature, false);
    }

    /** Deploys the original jar of a plug-in. */
    public void deploy(String bundle) throws IOException {
        Files.copy(shipped(bundle), deployed(bundle), StandardCopyOption.REPLACE_EXISTING);
    }

    public void undeploy(String bundle) throws IOException {
        Files.delete(deployed(bundle));
    }

    /** Returns the router's output since its last start. */
    public String log() {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes {@link #awaitLog} ignore all output so far. */
    public void markLog() {
        logMark = log().length();
    }

    /** Waits for a log line after the mark that contains all given strings, and returns it. */
    public String awaitLog(String... parts) {
        return eventually()
                .until(
                        () ->
                                log().substring(logMark)
                                        .lines()
                                        .filter(containsAll(parts))
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static Predicate<String> containsAll(String... parts) {
        return line -> Stream.of(parts).allMatch(line::contains);
    }

    /** Returns the port that the named listener logged most recently. */
    public int port(String listener) {
        return Integer.parseInt(
                LISTENING
                        .matcher(log())
                        .results()
                        .filter(result -> result.group(1).equals(listener))
                        .reduce((earlier, later) -> later)
                        .map((MatchResult result) -> result.group(2))
                        .orElseThrow(
                                () ->
                                        new AssertionError(
                                                "No port logged for listener "
                                                        + listener
                                                        + ":\n"
                                                        + log())));
    }

    /** Sends a GET request to the admin listener. */
    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + port("http-admin") + path);
        try (var client = HttpClient.newHttpClient()) {
            return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
        }
    }

    /** Returns the sum of all samples of a metric. */
    public double metric(String name) throws IOException, InterruptedException {
        return get("/metrics")
                .body()
                .lines()
                .filter(line -> line.matches(name + "(\\{.*})? .*"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    /** Returns the messages of the node's problems of one kind, by subject. */
    public Map<String, String> problems(String kind) throws Exception {
        var messages = new HashMap<String, String>();
        for (Object each :
                (List<?>) Json.read(get("/problems").body().getBytes(StandardCharsets.UTF_8))) {
            if (each instanceof Map<?, ?> problem && kind.equals(problem.get("kind"))) {
                messages.put((String) problem.get("subject"), (String) problem.get("message"));
            }
        }
        return messages;
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    /** Sends SIGTERM to the router. */
    public void terminate() {
        process.destroy();
    }

    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Waits for the router to exit and returns its exit code. */
    public int exitCode() throws InterruptedException {
        if (!process.waitFor(EXIT_TIMEOUT_S, SECONDS)) {
            throw new AssertionError("Router did not exit in time:\n" + log());
        }
        return process.exitValue();
    }

    /** Returns an Awaitility factory whose timeout is long enough for a busy machine. */
    public static ConditionFactory eventually() {
        // A router that is starting or shedding load may close the connection of a poll.
        return await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(IOException.class);
    }

    /** Kills the router. If it has used a bridge link, first asserts that its counters add up. */
    @Override
    public void close() {
        if (process == null) {
            return;
        }
        try {
            if (process.isAlive() && BRIDGE_LINK.matcher(log()).find()) {
                BridgeInvariant.assertCountersAddUp(this);
            }
        } finally {
            kill();
        }
    }
}
