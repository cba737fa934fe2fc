package io.patchbay.cli.instance;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Terminal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/**
 * The {@code prepare} command, which records class caches in training runs: AOT caches for the
 * router and the command line, or before Java 25 a CDS archive for the router.
 */
public final class AotTraining {
    /**
     * Names the cache that the command line's JVM records. It then runs {@link #COMMANDS} instead
     * of its arguments.
     */
    public static final String CLI_OUTPUT_VARIABLE = "PATCHBAY_CLI_AOT_OUTPUT";

    /** The commands that load the classes of typical use. */
    public static final List<String> COMMANDS =
            List.of(
                    "--help",
                    "status",
                    "user list",
                    "realm get realm1",
                    "group add training",
                    "call wamp.session.count",
                    "publish com.example.training 1 --json");

    private static final int MIN_JAVA_FOR_AOT = 25;

    private AotTraining() {}

    public static Command command() {
        return Command.of(
                        "prepare",
                        "Speed up the router's startup and the command line with class caches in lib/.")
                .details(
                        "The container image includes this step. Otherwise the router writes a less effective cache when it first stops. Run it again after upgrading Java or Patchbay.")
                .runs(AotTraining::prepare);
    }

    /** Returns the kind of cache that the installation has for the router, for display. */
    static String describeCache(Environment environment) {
        if (Files.isReadable(cache(environment, "start", "aot"))) {
            return "AOT cache available";
        }
        return Files.isReadable(cache(environment, "start", "jsa"))
                ? "CDS archive available"
                : "no AOT cache";
    }

    /** Returns the path of a cache. The script derives the ID from the Java build and the jars. */
    private static Path cache(Environment environment, String name, String extension) {
        String file =
                "%s-%s.%s".formatted(name, System.getProperty("patchbay.cache.id"), extension);
        return environment.home().resolve("lib").resolve(file);
    }

    private static void prepare(Invocation invocation) throws IOException, InterruptedException {
        Environment environment = invocation.environment();
        if (!Files.isWritable(environment.home().resolve("lib"))) {
            throw CommandException.failure(
                    environment.home().resolve("lib") + " cannot be written");
        }
        boolean hasAot = Runtime.version().feature() >= MIN_JAVA_FOR_AOT;
        try (var training = new TemporaryInstance(environment)) {
            Path router = training.environment().base().resolve("router.cache");
            Path cli = training.environment().base().resolve("cli.cache");
            training.copyBundlesOf(environment.base());
            training.start(Map.of("PATCHBAY_CACHE_OUTPUT", router.toString()));
            // On any Java, this also makes the router load the classes that serve clients.
            ProcessBuilder client = RouterProcess.script(training.environment(), List.of("help"));
            client.environment().put(CLI_OUTPUT_VARIABLE, cli.toString());
            client.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
            invocation
                    .terminal()
                    .withProgress("Training the command line", () -> client.start().waitFor());
            training.stop();
            install(
                    router,
                    cache(environment, "start", hasAot ? "aot" : "jsa"),
                    invocation.terminal());
            if (hasAot) {
                install(cli, cache(environment, "cli", "aot"), invocation.terminal());
            }
        }
    }

    /** Replaces the earlier caches of a program, such that no process can open a partial file. */
    private static void install(Path recorded, Path cache, Terminal terminal) throws IOException {
        if (recorded.toFile().length() == 0) {
            throw CommandException.failure(
                    "the training run did not complete; " + cache + " was not created");
        }
        String program = String.valueOf(cache.getFileName()).split("-", 2)[0];
        try (var earlier =
                Files.newDirectoryStream(cache.resolveSibling("."), program + "-*.{aot,jsa,tmp}")) {
            for (Path file : earlier) {
                Files.deleteIfExists(file);
            }
        }
        Path copy = cache.resolveSibling(program + "-" + ProcessHandle.current().pid() + ".tmp");
        Files.copy(recorded, copy);
        // The router may run as another user, like the jars from which the cache is derived.
        Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-r--r--"));
        Files.move(copy, cache, StandardCopyOption.ATOMIC_MOVE);
        terminal.println("Created " + cache);
    }
}
