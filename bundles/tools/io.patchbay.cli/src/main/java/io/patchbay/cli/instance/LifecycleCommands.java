package io.patchbay.cli.instance;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Terminal;
import io.patchbay.cli.connection.LocalInstance;
import io.patchbay.json.Json;
import io.patchbay.support.concurrent.Handover;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The commands that start, stop and prepare the local router. */
public final class LifecycleCommands {
    private static final Option PORT_OFFSET =
            Option.of(
                    "--port-offset",
                    "N",
                    "Add N to all configured ports. A named node remembers it.");
    private static final Option SEEDS =
            Option.of(
                    "--seeds",
                    "LIST",
                    "Comma-separated HOST:PORT addresses of other nodes. A named node remembers them.");
    private static final Option[] NODE_OPTIONS = {LocalInstance.NODE, PORT_OFFSET, SEEDS};

    /** Matches both the text and the JSON format of the log. */
    private static final Pattern LISTENER_LINE =
            Pattern.compile("[A-Za-z0-9._-]+ listens on [^ \"]*");

    private static final Pattern HANDOVER_LINE = Pattern.compile(Handover.INCOMPLETE + "[^\"\n]*");

    private static final Pattern MISSING_CONNECTOR_LINE =
            Pattern.compile("Link \\S+ is down: connector \\S+ is not installed[^\"]*");

    private LifecycleCommands() {}

    /**
     * The script executes this command itself, so that no second JVM delays the router. It passes
     * on only what it cannot parse.
     */
    public static Command run() {
        return Command.of("run", "Run the router in the foreground until SIGTERM or Ctrl-C.")
                .example("", "--name n2 --port-offset 100 --seeds 127.0.0.1:18086")
                .options(NODE_OPTIONS)
                .runs(
                        invocation -> {
                            LocalInstance.of(invocation);
                            throw CommandException.usage(
                                    "expected --name, --port-offset or --seeds, each followed by a value");
                        });
    }

    /** The script executes this command itself, in a JVM with the router's options. */
    public static Command check() {
        return Command.of(
                        "check",
                        "Verify that the enabled features and the jars in deploy/ resolve.")
                .runs(
                        invocation ->
                                invocation.setExitCode(
                                        RouterProcess.script(
                                                        invocation.environment(), List.of("check"))
                                                .inheritIO()
                                                .start()
                                                .waitFor()));
    }

    public static Command start() {
        return Command.of("start", "Run the router in the background and wait until it is ready.")
                .details("Waits for at most $PATCHBAY_START_TIMEOUT_S seconds (default: 60).")
                .example("", "--name n2 --port-offset 100 --seeds 127.0.0.1:18086")
                .options(NODE_OPTIONS)
                .runs(LifecycleCommands::start);
    }

    public static Command stop() {
        return Command.of("stop", "Stop the router and wait until it has exited.")
                .details("Waits for at most $PATCHBAY_STOP_TIMEOUT_S seconds (default: 60).")
                .example("--name n2")
                .options(LocalInstance.NODE)
                .runs(LifecycleCommands::stop);
    }

    public static Command status() {
        return Command.of(
                        "status", "Print whether the router is running, its URLs and its problems.")
                .details(
                        "Exits with 0 if it is running, 3 if it is stopped, and 1 if it did not shut down cleanly.")
                .options(LocalInstance.NODE, Option.JSON)
                .runs(LifecycleCommands::status);
    }

    public static Command version() {
        return Command.of("version", "Print the versions of Patchbay and Java.")
                .runs(LifecycleCommands::version);
    }

    private static void version(Invocation invocation) {
        String cache = AotTraining.describeCache(invocation.environment());
        int release = Runtime.version().feature();
        Terminal terminal = invocation.terminal();
        terminal.println("Patchbay " + Environment.version());
        terminal.println(
                "Java %d (%s/bin/java), %s"
                        .formatted(release, System.getProperty("java.home"), cache));
    }

    private static void start(Invocation invocation) throws IOException, InterruptedException {
        var router = new RouterProcess(invocation.environment(), LocalInstance.of(invocation));
        Optional<ProcessHandle> running = router.instance().process();
        if (running.isPresent()) {
            throw CommandException.failure("already running as process " + running.get().pid());
        }
        List<String> options =
                Stream.of(NODE_OPTIONS)
                        .filter(invocation::has)
                        .flatMap(option -> Stream.of(option.name(), invocation.get(option)))
                        .toList();
        Process process = router.awaitReady(router.spawn(options, Map.of()));
        Terminal terminal = invocation.terminal();
        terminal.println("Patchbay is running as process " + process.pid());
        router.readConsole().stream()
                .flatMap(line -> LISTENER_LINE.matcher(line).results())
                .forEach(match -> terminal.println(match.group()));
        printEndpoints(terminal, router.instance());
        router.readConsole().stream()
                .flatMap(line -> MISSING_CONNECTOR_LINE.matcher(line).results())
                .forEach(
                        match ->
                                terminal.info(
                                        "Warning: " + invocation.advise(match.group().strip())));
    }

    static void printEndpoints(Terminal terminal, LocalInstance instance) throws IOException {
        instance.endpoints()
                .forEach((url, kind) -> terminal.println("  %-10s %s".formatted(kind, url)));
    }

    private static void stop(Invocation invocation) throws IOException, InterruptedException {
        var router = new RouterProcess(invocation.environment(), LocalInstance.of(invocation));
        Optional<ProcessHandle> process = router.instance().process();
        if (process.isPresent()) {
            Path log = router.instance().base().resolve("log/patchbay.log");
            long logged = log.toFile().length();
            router.stop(process.get());
            printIncompleteHandovers(invocation.terminal(), log, logged);
        } else {
            requireNoNamedNodes(router.instance());
        }
        invocation
                .terminal()
                .println(process.isPresent() ? "Patchbay stopped" : "Patchbay is not running");
    }

    /** Repeats what the router has logged about data that it could not hand over. */
    private static void printIncompleteHandovers(Terminal terminal, Path log, long from)
            throws IOException {
        if (Files.isReadable(log)) {
            try (InputStream in = Files.newInputStream(log)) {
                in.skipNBytes(from <= Files.size(log) ? from : 0); // or else it was rotated
                HANDOVER_LINE
                        .matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                        .results()
                        .forEach(match -> terminal.info("Warning: " + match.group()));
            }
        }
    }

    private static void status(Invocation invocation) throws IOException {
        LocalInstance instance = LocalInstance.of(invocation);
        Optional<ProcessHandle> process = instance.process();
        if (process.isPresent()) {
            printRunning(invocation, instance, process.get().pid());
        } else {
            Optional<Long> crashed = instance.recordedPid();
            if (crashed.isEmpty() && !invocation.has(Option.JSON)) {
                requireNoNamedNodes(instance);
            }
            printStopped(invocation, crashed);
        }
    }

    /** "Patchbay is not running" would be false while other nodes of the installation are. */
    private static void requireNoNamedNodes(LocalInstance instance) throws IOException {
        List<String> nodes = instance.runningNodes();
        if (!nodes.isEmpty()) {
            throw new CommandException(
                    ExitCode.UNREACHABLE,
                    "only named nodes are running",
                    "Select one of the nodes " + String.join(", ", nodes) + " with --name.");
        }
    }

    private static void printRunning(Invocation invocation, LocalInstance instance, long pid)
            throws IOException {
        Terminal terminal = invocation.terminal();
        boolean hasStarted = instance.isReady();
        RouterHealth health = RouterHealth.query(invocation, instance);
        if (invocation.has(Option.JSON)) {
            var status = new TreeMap<String, Object>(Map.of("running", true, "pid", pid));
            status.put("ready", hasStarted && health.isReady());
            status.put("endpoints", instance.endpoints());
            status.put("problems", health.findings().stream().map(Finding::toJson).toList());
            terminal.println(Json.indented(status));
            return;
        }
        String state = hasStarted ? "running" : "starting or stopping";
        String readiness = hasStarted && !health.isReady() ? ", but is not ready" : "";
        terminal.println("Patchbay is %s as process %d%s".formatted(state, pid, readiness));
        printEndpoints(terminal, instance);
        health.findings().forEach(finding -> finding.print(invocation));
    }

    /**
     * @param crashed the ID of the last process, if it did not shut down cleanly
     */
    private static void printStopped(Invocation invocation, Optional<Long> crashed) {
        invocation.setExitCode(
                (crashed.isPresent() ? ExitCode.FAILURE : ExitCode.UNREACHABLE).value());
        if (invocation.has(Option.JSON)) {
            var status =
                    new TreeMap<String, Object>(
                            Map.of("running", false, "ready", false, "endpoints", Map.of()));
            crashed.ifPresent(pid -> status.put("pid", pid));
            invocation.terminal().println(Json.indented(status));
        } else {
            String cause =
                    crashed.map(pid -> "; process " + pid + " did not shut down cleanly")
                            .orElse("");
            invocation.terminal().println("Patchbay is not running" + cause);
        }
    }
}
