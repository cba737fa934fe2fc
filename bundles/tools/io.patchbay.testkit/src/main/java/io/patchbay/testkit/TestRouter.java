package io.patchbay.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A JUnit 5 extension that runs a real router in its own process, on free loopback ports and in a
 * temporary directory.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final TestRouter ROUTER =
 *         new TestRouter()
 *                 .withRealms(Path.of("src/test/resources/realms.json"))
 *                 .withPlugin(Path.of("target/my-plugin-1.0.0.jar"));
 * </pre>
 *
 * <p>In a static field, the router runs from before the {@code @BeforeAll} methods until after the
 * {@code @AfterAll} methods. In an instance field, each test gets a new router. A failed test has
 * the end of the router's log as a suppressed exception. Without JUnit, call {@link #start} and
 * {@link #close}. The router is also killed when this JVM ends, even by SIGKILL.
 *
 * <p>The installation is the directory of {@link #withHome}, of the system property {@code
 * patchbay.home} or of the environment variable {@code PATCHBAY_HOME}, in that order. The router
 * starts with the default configuration: it uses neither the installation's {@code etc/}, {@code
 * deploy/} and {@code data/}, nor the {@code PATCHBAY_*} variables of this process. It runs on the
 * Java of this JVM and requires a POSIX shell.
 *
 * <p>The {@code with} methods change this object and return it. Those that write files may also be
 * called while the router runs, which then reloads them in the background. The others apply to the
 * next start. Methods that do not declare {@link IOException} throw {@link UncheckedIOException}.
 *
 * <p>Parallel tests may share a started router, and any number of routers may run at once. A
 * subclass can add the configuration and the clients of a test suite.
 */
public class TestRouter
        implements BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback,
                AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String BASE_VARIABLE = "PATCHBAY_BASE";
    private static final String READY_FILE = "ready";
    private static final String ENDPOINTS_FILE = "endpoints";
    private static final int FAILURE_LOG_LINES = 100;
    private static final String LISTENS = " listens on ";
    private static final Pattern LISTENING =
            Pattern.compile("([A-Za-z0-9._-]+)" + LISTENS + "\\S*:(\\d+) \\(t(?:cp|ls)\\)");

    /** A change to the base directory. */
    private interface Change {
        void apply(Path base) throws IOException;
    }

    private final Map<String, String> variables = new ConcurrentHashMap<>();
    private final Set<String> plugins = ConcurrentHashMap.newKeySet();

    /** Applied to each new base directory, because JUnit may start a closed router again. */
    private final List<Change> changes = new ArrayList<>();

    /** The IDs of the test classes and tests that use the router now. Guarded by itself. */
    private final Set<String> users = new HashSet<>();

    private @Nullable Installation installation;
    private @Nullable Path keptBase;
    private @Nullable Path base;
    private volatile Duration timeout = Duration.ofMinutes(3);
    private volatile @Nullable ChildProcess process;

    /** Creates a router with the default configuration, without creating files or a process. */
    public TestRouter() {}

    /**
     * Selects the installation.
     *
     * @throws IllegalStateException if the directory is not a Patchbay installation with the SDK
     */
    public synchronized TestRouter withHome(Path home) {
        installation = Installation.at(home, "home");
        return this;
    }

    /**
     * Uses the given base directory instead of a temporary one, and does not delete it. The default
     * configuration overwrites the files in its {@code etc/}.
     *
     * @throws IllegalStateException if the router already has a base directory
     */
    public synchronized TestRouter withBase(Path directory) {
        if (base != null) {
            throw new IllegalStateException("The router already has the base directory " + base);
        }
        keptBase = directory.toAbsolutePath();
        return this;
    }

    /**
     * Uses a file as {@code etc/realms.json}. It replaces the default realm {@code realm1}, which
     * is open to anonymous clients.
     */
    public TestRouter withRealms(Path file) {
        return withConfig("realms.json", file);
    }

    /**
     * Adds or replaces a file in {@code etc/} with a copy of the source.
     *
     * @param name the path below {@code etc/}, such as {@code bridges.json}
     */
    public TestRouter withConfig(String name, Path source) {
        return change(directory -> write(directory, "etc/" + name, read(source)));
    }

    /**
     * Adds or replaces a file in {@code etc/}. The file of a listener needs {@code port = 0} to get
     * a free port.
     *
     * @param name the path below {@code etc/}, such as {@code io.patchbay.core.cfg}
     */
    public TestRouter withConfig(String name, String content) {
        return change(directory -> write(directory, "etc/" + name, content.getBytes(UTF_8)));
    }

    /** Enables or disables a feature, such as {@code kafka}. */
    public TestRouter withFeature(String feature, boolean enabled) {
        String name = "etc/features.properties";
        return change(
                directory -> {
                    String others =
                            Files.readString(directory.resolve(name))
                                    .replaceAll("(?m)^" + Pattern.quote(feature) + " *=.*", "");
                    String all = others + "\n" + feature + " = " + enabled + "\n";
                    write(directory, name, all.getBytes(UTF_8));
                });
    }

    /** Copies a plug-in's jar to {@code deploy/}. {@link #start} fails unless the plug-in runs. */
    public TestRouter withPlugin(Path jar) {
        String name = "deploy/" + jar.getFileName();
        plugins.add(name);
        return change(directory -> write(directory, name, read(jar)));
    }

    /** Sets an environment variable of the router and of the command line. */
    public TestRouter withEnv(String variable, String value) {
        variables.put(variable, value);
        return this;
    }

    /** Sets the options of the router's JVM, such as {@code -Xmx256m}. None may contain a space. */
    public TestRouter withJvmOptions(String... options) {
        return withEnv("PATCHBAY_OPTS", String.join(" ", options));
    }

    /** Sets how long to wait for a start, an exit or a command. The default is three minutes. */
    public TestRouter withTimeout(Duration limit) {
        timeout = limit;
        return this;
    }

    private synchronized TestRouter change(Change change) {
        if (base != null) {
            apply(change, base);
        }
        changes.add(change);
        return this;
    }

    private static void apply(Change change, Path directory) {
        try {
            change.apply(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Names the absolute path in an error, because build tools differ in their directories. */
    private static byte[] read(Path source) throws IOException {
        if (!Files.isRegularFile(source)) {
            throw new NoSuchFileException(source.toAbsolutePath() + " is not a file");
        }
        return Files.readAllBytes(source);
    }

    /** Replaces a file in one step, so that a running router never reads a part of it. */
    private static void write(Path directory, String name, byte[] content) throws IOException {
        Path target = directory.resolve(name);
        Files.createDirectories(target.getParent());
        Files.move(Files.write(directory.resolve("file.part"), content), target, ATOMIC_MOVE);
    }

    private synchronized Installation installation() {
        if (installation == null) {
            installation = Installation.find(System.getProperties(), System.getenv());
        }
        return installation;
    }

    /**
     * Returns the directory of the installation.
     *
     * @throws IllegalStateException if none is configured, or it is not a Patchbay installation
     */
    public final Path home() {
        return installation().home();
    }

    /** Returns the base directory, and creates it with its configuration if necessary. */
    public final synchronized Path base() {
        if (base != null) {
            return base;
        }
        Installation source = installation();
        try {
            Path directory = keptBase != null ? keptBase : Files.createTempDirectory("patchbay-");
            base = directory;
            source.initialize(directory);
            changes.forEach(change -> apply(change, directory));
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the path of a file in {@code etc/}. */
    public final Path etc(String name) {
        return base().resolve("etc").resolve(name);
    }

    /** Returns a file in {@code data/}, also if {@link #withEnv} has moved the base directory. */
    private Path data(String name) {
        return Path.of(variables.getOrDefault(BASE_VARIABLE, base().toString()), "data", name);
    }

    /**
     * Starts the router and waits until it is ready and its plug-ins run. After {@link #kill} or
     * {@link #terminate}, it starts with the same files and data, and with new ports. A failed
     * start releases the process and the temporary directory.
     *
     * @throws AssertionError with the router's log, if the router exits, is not ready in time, or
     *     does not run a jar of {@link #withPlugin}
     * @throws IllegalStateException if the router is running, or the installation is not found
     */
    public TestRouter start() throws IOException {
        if (isRunning()) {
            throw new IllegalStateException("The router is already running");
        }
        try {
            // The endpoints are also written once all bundles have started, but the router is not
            // ready. That can be due to a rejected plug-in, which should not cost the timeout.
            launch(() -> Files.exists(data(READY_FILE)) || Files.exists(data(ENDPOINTS_FILE)));
            awaitStartup(this::isReadyWithPlugins);
            return this;
        } catch (IOException | RuntimeException | AssertionError e) {
            release();
            throw e;
        }
    }

    /**
     * Starts the router and waits for a condition instead of readiness. The condition is polled on
     * the calling thread.
     *
     * @throws AssertionError with the router's log, if the router exits or the time runs out
     */
    protected final void launch(BooleanSupplier condition) throws IOException {
        // A killed router leaves these files behind.
        Files.deleteIfExists(data(READY_FILE));
        Files.deleteIfExists(data(ENDPOINTS_FILE));
        process = ChildProcess.start(script("run"), base().resolve("router.log"));
        awaitStartup(condition);
    }

    private void awaitStartup(BooleanSupplier condition) throws IOException {
        ChildProcess router = started();
        switch (router.await(condition, timeout)) {
            case CONDITION_MET -> {}
            case EXITED -> throw failure("The router exited with code " + router.exitCode());
            case TIMED_OUT -> {
                router.kill();
                throw failure("The router did not start within " + timeout.toMillis() + " ms");
            }
        }
    }

    /** The router does not wait for a slow plug-in before it becomes ready. */
    private boolean isReadyWithPlugins() {
        boolean isReady = Files.exists(data(READY_FILE));
        if (plugins.isEmpty()) {
            return isReady;
        }
        try {
            CommandResult bundles = execute("bundle", "list");
            if (bundles.exitCode() == 0) {
                return havePluginsStarted(bundles.output()) && isReady;
            }
            // The admin API of a router that is not ready may not be listening yet.
            if (isReady) {
                throw failure("Cannot check the plug-ins: " + bundles.errors().strip());
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Checks the lines of {@code bundle list}: name, version, state, location, node and reason.
     *
     * @throws AssertionError if a plug-in will not start
     */
    private boolean havePluginsStarted(String bundles) {
        boolean haveStarted = true;
        for (String plugin : plugins) {
            List<String> row =
                    bundles.lines()
                            .map(line -> List.of(line.split("\t", -1)))
                            .filter(cells -> cells.size() > 4 && cells.get(3).equals(plugin))
                            .findFirst()
                            .orElseThrow(() -> failure("The router has ignored " + plugin));
            String state = row.get(2);
            switch (state) {
                // A waiting plug-in runs, but one of its components lacks a service.
                case "active", "waiting" -> {}
                case "deploying" -> haveStarted = false;
                default ->
                        throw failure(
                                "Plug-in %s is %s: %s".formatted(plugin, state, row.getLast()));
            }
        }
        return haveStarted;
    }

    private AssertionError failure(String message) {
        return new AssertionError(message + "\nThe router's log:\n" + log());
    }

    /** Returns the URL of the WebSocket endpoint, such as {@code ws://127.0.0.1:40123/ws}. */
    public final URI webSocketUrl() {
        started();
        String prefix = "websocket ";
        try (Stream<String> endpoints = Files.lines(data(ENDPOINTS_FILE))) {
            return endpoints
                    .filter(line -> line.startsWith(prefix))
                    .map(line -> URI.create(line.substring(prefix.length())))
                    .findFirst()
                    .orElseThrow(() -> failure("The router has no WebSocket endpoint"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the root URL of the public HTTP listener, which serves the gateway's APIs. */
    public final URI httpUrl() {
        return URI.create("http://" + LOOPBACK + ":" + port("http-public") + "/");
    }

    /**
     * Returns the current port of a listener on 127.0.0.1, as logged at the level INFO.
     *
     * @param listener {@code http-public}, {@code http-admin}, {@code rawsocket-default}, {@code
     *     cluster}, or the name of an added listener, such as {@code http-tls}
     * @throws AssertionError if the router has not logged that listener
     */
    public final int port(String listener) {
        return started()
                .output()
                .lines()
                .filter(line -> line.contains(LISTENS))
                .map(LISTENING::matcher)
                .filter(Matcher::find)
                .filter(match -> listener.equals(match.group(1)))
                .map(match -> Integer.parseInt(match.group(2)))
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> failure("No port was logged at level INFO for " + listener));
    }

    /** Returns the router's output since its last start, until its directory is deleted. */
    public final String log() {
        return started().output();
    }

    /**
     * Runs a command of {@code bin/patchbay} against this router, with an empty standard input.
     *
     * @return its standard output
     * @throws AssertionError with its error output, if it fails or does not end in time
     */
    public final String run(String... arguments) throws IOException {
        CommandResult result = execute(arguments);
        if (result.exitCode() != 0) {
            throw new AssertionError(
                    "'patchbay %s' exited with code %d:\n%s"
                            .formatted(
                                    String.join(" ", arguments),
                                    result.exitCode(),
                                    result.output() + result.errors()));
        }
        return result.output();
    }

    private record CommandResult(int exitCode, String output, String errors) {}

    private CommandResult execute(String... arguments) throws IOException {
        ProcessBuilder builder = script(arguments).redirectErrorStream(false);
        Path output = Files.createTempFile(base(), "command", ".out");
        Path errors = Files.createTempFile(base(), "command", ".err");
        ChildProcess command = ChildProcess.start(builder.redirectError(errors.toFile()), output);
        try {
            if (command.await(() -> false, timeout) == ChildProcess.Outcome.TIMED_OUT) {
                throw new AssertionError(
                        "'patchbay %s' did not end within %d ms"
                                .formatted(String.join(" ", arguments), timeout.toMillis()));
            }
            return new CommandResult(
                    command.exitCode(), command.output(), Files.readString(errors));
        } finally {
            command.kill();
            Files.delete(output);
            Files.delete(errors);
        }
    }

    /**
     * Returns a builder for {@code bin/patchbay} with this router's environment and a merged error
     * stream. The caller must stop a process that it starts from it.
     */
    public ProcessBuilder script(String... arguments) {
        var builder = new ProcessBuilder(installation().script().toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().keySet().removeIf(name -> name.startsWith("PATCHBAY_"));
        builder.environment().putAll(defaultVariables());
        builder.environment().putAll(variables);
        return builder.redirectErrorStream(true);
    }

    private Map<String, String> defaultVariables() {
        var defaults = new HashMap<String, String>();
        for (String listener : List.of("ADMIN", "PUBLIC", "RAWSOCKET", "CLUSTER")) {
            defaults.put("PATCHBAY_" + listener + "_HOST", LOOPBACK);
            defaults.put("PATCHBAY_" + listener + "_PORT", "0");
        }
        defaults.put(BASE_VARIABLE, base().toString());
        // Hides the user's saved contexts, which would send commands to another router.
        defaults.put("XDG_CONFIG_HOME", base().toString());
        defaults.put("JAVA_HOME", System.getProperty("java.home"));
        return defaults;
    }

    private ChildProcess started() {
        ChildProcess router = process;
        if (router == null) {
            throw new IllegalStateException(
                    "The router has not been started; use @RegisterExtension or call start()");
        }
        return router;
    }

    /** Returns whether the router's process is alive. */
    public final boolean isRunning() {
        ChildProcess router = process;
        return router != null && router.handle().isAlive();
    }

    /** Returns the process of the last start. */
    public final ProcessHandle handle() {
        return started().handle();
    }

    /** Begins a graceful shutdown with SIGTERM. {@link #exitCode} waits for its end. */
    public final void terminate() {
        handle().destroy();
    }

    /** Sends SIGKILL to the router and waits until it has exited. */
    public final void kill() {
        started().kill();
    }

    /**
     * Waits for the router to exit and returns its exit code.
     *
     * @throws AssertionError if it does not exit in time
     */
    public final int exitCode() throws InterruptedException {
        ChildProcess router = started();
        if (!router.awaitExit(timeout)) {
            throw failure("The router did not exit within " + timeout.toMillis() + " ms");
        }
        return router.exitCode();
    }

    /** Kills the router if it is running, and deletes its temporary directory. */
    @Override
    public void close() {
        release();
    }

    private synchronized void release() {
        if (process != null) {
            kill();
        }
        Path directory = base;
        if (directory != null && keptBase == null) {
            base = null;
            apply(TestRouter::delete, directory);
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList().reversed()) {
                Files.delete(file);
            }
        }
    }

    @Override
    public final void beforeAll(ExtensionContext context) throws IOException {
        addUser(context);
    }

    @Override
    public final void beforeEach(ExtensionContext context) throws IOException {
        addUser(context);
    }

    @Override
    public final void afterEach(ExtensionContext context) {
        removeUser(context);
    }

    @Override
    public final void afterAll(ExtensionContext context) {
        removeUser(context);
    }

    /** Nested classes, and classes that inherit the field, share the router of the first user. */
    private void addUser(ExtensionContext context) throws IOException {
        synchronized (users) {
            if (users.isEmpty() && !isRunning()) {
                start();
            }
            users.add(context.getUniqueId());
        }
    }

    private void removeUser(ExtensionContext context) {
        synchronized (users) {
            if (users.remove(context.getUniqueId())) {
                context.getExecutionException().ifPresent(this::attachLog);
                if (users.isEmpty()) {
                    close();
                }
            }
        }
    }

    private void attachLog(Throwable failure) {
        List<String> lines = log().lines().toList();
        List<String> last =
                lines.subList(Math.max(0, lines.size() - FAILURE_LOG_LINES), lines.size());
        var note = new Exception("The end of the router's log:\n" + String.join("\n", last));
        note.setStackTrace(new StackTraceElement[0]);
        failure.addSuppressed(note);
    }
}
