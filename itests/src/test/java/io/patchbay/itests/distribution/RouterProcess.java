package io.patchbay.itests.distribution;

import static io.patchbay.testsupport.Timeouts.await;

import static org.awaitility.pollinterval.IterativePollInterval.iterative;

import io.patchbay.itests.client.PluginJar;
import io.patchbay.json.Json;
import io.patchbay.testkit.TestRouter;

import org.awaitility.core.ConditionFactory;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A {@link TestRouter} for the build under test, with further means to change and observe it. */
public final class RouterProcess extends TestRouter {
    private static final Duration FIRST_POLL = Duration.ofMillis(20);
    private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(200);
    private static final Pattern BRIDGE_LINK = Pattern.compile("Link \\S+ is open \\(");

    private List<String> commandPrefix = List.of();
    private int logMark;

    /** Creates a router in a temporary directory, for {@code @RegisterExtension}. */
    public RouterProcess(String... jvmOptions) {
        withHome(distribution());
        withJvmOptions(jvmOptions);
        withConfig("patchbay.properties", "watch.interval = 100ms\n");
    }

    /** Creates a base directory in the folder without starting the router. */
    public static RouterProcess in(Path folder, String... jvmOptions) throws IOException {
        return of(distribution(), folder, jvmOptions);
    }

    /**
     * Creates a base directory for the distribution in {@code home}, which may be another build.
     * Its name contains spaces and an apostrophe to test shell quoting.
     */
    public static RouterProcess of(Path home, Path folder, String... jvmOptions)
            throws IOException {
        var router = new RouterProcess(jvmOptions);
        router.withHome(home).withBase(folder.resolve("an operator's folder")).base();
        RouterLogs.add(router);
        return router;
    }

    private static Path distribution() {
        return Path.of(System.getProperty("patchbay.distribution"));
    }

    @Override
    public RouterProcess withEnv(String variable, String value) {
        super.withEnv(variable, value);
        return this;
    }

    @Override
    public RouterProcess withFeature(String feature, boolean enabled) {
        super.withFeature(feature, enabled);
        return this;
    }

    /** Sets a wrapper command to which the router's command line is appended. */
    public RouterProcess withCommandPrefix(String... command) {
        commandPrefix = List.of(command);
        return this;
    }

    @Override
    public ProcessBuilder script(String... arguments) {
        ProcessBuilder script = super.script(arguments);
        script.command().addAll(0, commandPrefix);
        return script;
    }

    @Override
    public RouterProcess start() throws IOException {
        logMark = 0;
        super.start();
        return this;
    }

    /** Starts the router and waits until it logs that it is not ready. */
    public RouterProcess startExpectingNotReady() throws IOException {
        logMark = 0;
        launch(() -> log().contains(" is not ready: "));
        return this;
    }

    /** Simulates an upgrade: the next start uses the build under test. */
    public void upgrade() throws IOException {
        upgradeTo(distribution());
    }

    /** Makes the next start use another distribution, without the jars of the previous one. */
    public void upgradeTo(Path home) throws IOException {
        withHome(home);
        try (Stream<Path> jars = Files.list(base().resolve("deploy"))) {
            for (Path jar : jars.toList()) {
                Files.delete(jar);
            }
        }
    }

    /** Returns the path of a plug-in's jar in {@code deploy/}. */
    public Path deployed(String bundle) {
        return base().resolve("deploy").resolve(bundle + ".jar");
    }

    /** Returns the path of a bundle's original jar in the distribution. */
    public Path shipped(String bundle) throws IOException {
        return PluginJar.shipped(home(), bundle);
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

    /** Sends a GET request to the admin listener. */
    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return get(path, HttpRequest.newBuilder());
    }

    private HttpResponse<String> get(String path, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + port("http-admin") + path);
        try (var client = HttpClient.newHttpClient()) {
            return client.send(request.uri(uri).build(), BodyHandlers.ofString());
        }
    }

    /** Returns the sum of all samples of a metric. */
    public double metric(String name) throws IOException, InterruptedException {
        return metrics()
                .lines()
                .filter(line -> line.matches(name + "(\\{.*})? .*"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    /** Returns the metrics, with the names of realms while the admin API is running. */
    private String metrics() throws IOException, InterruptedException {
        try {
            return getAsAdmin("/metrics");
        } catch (NoSuchFileException e) {
            return get("/metrics").body();
        }
    }

    /** Returns the response to a GET request with the local admin token. */
    String getAsAdmin(String path) throws IOException, InterruptedException {
        String token = Files.readString(base().resolve("data/admin-token")).strip();
        return get(path, HttpRequest.newBuilder().header("Authorization", "Bearer " + token))
                .body();
    }

    /** Returns the messages of the node's problems of one kind, by subject. */
    public Map<String, String> problems(String kind) throws Exception {

        var messages = new HashMap<String, String>();
        for (Object each :
                (List<?>) Json.read(getAsAdmin("/problems").getBytes(StandardCharsets.UTF_8))) {
            if (each instanceof Map<?, ?> problem && kind.equals(problem.get("kind"))) {
                messages.put((String) problem.get("subject"), (String) problem.get("message"));
            }
        }
        return messages;
    }

    /** Lists the objects that survive a full collection, by class. */
    String liveHeapHistogram() throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process process =
                new ProcessBuilder(jcmd, Long.toString(handle().pid()), "GC.class_histogram")
                        .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    static long totalBytes(String histogram) {
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }

    long liveHeapBytes() throws IOException {
        return totalBytes(liveHeapHistogram());
    }

    /** Returns an Awaitility factory whose timeout is long enough for a busy machine. */
    public static ConditionFactory eventually() {
        // A router that is starting or shedding load may close the connection of a poll.
        return await().pollDelay(FIRST_POLL)
                .pollInterval(iterative(RouterProcess::nextPollInterval, FIRST_POLL))
                .ignoreExceptionsInstanceOf(IOException.class);
    }

    /** Backs off, because polls take CPU time from the router that the test is waiting for. */
    private static Duration nextPollInterval(Duration previous) {
        Duration next = previous.plus(previous.dividedBy(4));
        return next.compareTo(MAX_POLL_INTERVAL) < 0 ? next : MAX_POLL_INTERVAL;
    }

    /** Kills the router. If it has used a bridge link, first asserts that its counters add up. */
    @Override
    public void close() {
        try {
            if (isRunning() && BRIDGE_LINK.matcher(log()).find()) {
                BridgeInvariant.assertCountersAddUp(this);
            }
        } finally {
            super.close();
        }
    }
}
