package io.patchbay.cli.instance;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Option;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The commands that are implemented in other modules, next to the code that they maintain. Picocli
 * validates their arguments, and the tool ends the process with its exit code.
 */
public final class ToolCommands {
    private static final Tool STORE =
            new Tool(
                    "io.patchbay.store.StoreTool",
                    List.of("io/patchbay/io.patchbay.store", "org/xerial/sqlite-jdbc"));
    private static final Tool CERTIFICATES =
            new Tool(
                    "io.patchbay.cluster.pki.CertificateTool",
                    List.of("io/patchbay/io.patchbay.cluster"));
    private static final Tool IMPORT =
            new Tool(
                    "io.patchbay.migration.ImportTool",
                    List.of("io/patchbay/io.patchbay.migration", "org/yaml/snakeyaml"));

    private ToolCommands() {}

    public static Command store() {
        Option folder = Option.parameter("FOLDER", "Directory of the store, usually data/store.");
        return Command.group(
                        "store",
                        "Maintain the store while the router is stopped.",
                        STORE.command(
                                        "check",
                                        "Open the store as the router would and verify its integrity.",
                                        folder)
                                .example("data/store"),
                        STORE.command(
                                        "salvage",
                                        "Accept a loss and keep the readable records; the old file is kept.",
                                        folder)
                                .example("data/store"),
                        STORE.command(
                                        "restore",
                                        "Replace all records with those of a backup; the old file is kept.",
                                        folder,
                                        Option.parameter("BACKUP", "Backup file."),
                                        Option.parameter("KEYFILE", "Key of an encrypted backup.")
                                                .optional())
                                .example(
                                        "data/store data/backup/patchbay_backup.1767225600000.bak"))
                .details("These commands exit with 3 if the store is corrupt.");
    }

    /** Returns the subcommands of {@code cluster} that create certificates. */
    public static List<Command> certificates() {
        return List.of(
                CERTIFICATES.command(
                        "ca", "Create the cluster CA in etc/tls/. Do not distribute its key."),
                CERTIFICATES
                        .command(
                                "cert",
                                "Issue a node certificate in etc/tls/.",
                                Option.parameter("NAME", "Name of the node, or '*' for all nodes."))
                        .example("n1"));
    }

    public static Command importConfiguration() {
        Option file = Option.parameter("CONFIG", "Configuration file of the other router.");
        Option output =
                Option.of(
                        "--output",
                        "DIR",
                        "Instance directory to create. Default: patchbay-import.");
        Option worker =
                Option.of(
                        "--worker",
                        "N",
                        "Index of the router in \"workers\". Default: the first router.");
        return Command.group(
                "import",
                "Translate the configuration of another router.",
                IMPORT.command(
                                "crossbar",
                                "Translate a Crossbar.io configuration.",
                                file,
                                output,
                                worker)
                        .example(".crossbar/config.json --output shop"),
                IMPORT.command("bondy", "Translate a Bondy configuration.", file, output)
                        .example("etc/bondy.conf"));
    }

    /**
     * @param artifacts the directories in {@code system/} of the jars that the tool needs besides
     *     those of the command line
     */
    private record Tool(String mainClass, List<String> artifacts) {
        Command command(String name, String summary, Option... options) {
            return Command.of(name, summary)
                    .options(options)
                    .runs(
                            invocation -> {
                                var arguments = new ArrayList<>(List.of(name));
                                for (Option option : options) {
                                    if (invocation.has(option)) {
                                        option.names().forEach(arguments::add);
                                        arguments.add(invocation.get(option));
                                    }
                                }
                                run(invocation.environment().home(), arguments);
                            });
        }

        private void run(Path home, List<String> arguments) throws IOException {
            var jars = new ArrayList<URL>();
            for (String artifact : artifacts) {
                try (Stream<Path> files = Files.walk(home.resolve("system").resolve(artifact))) {
                    for (Path jar :
                            files.filter(file -> file.toString().endsWith(".jar")).toList()) {
                        jars.add(jar.toUri().toURL());
                    }
                }
            }
            try (var loader =
                    new URLClassLoader(jars.toArray(URL[]::new), Tool.class.getClassLoader())) {
                loader.loadClass(mainClass)
                        .getMethod("main", String[].class)
                        .invoke(null, (Object) arguments.toArray(String[]::new));
            } catch (InvocationTargetException e) {
                throw new IllegalStateException(mainClass + " failed", e.getCause());
            } catch (ReflectiveOperationException e) {
                throw CommandException.failure("the installation is incomplete: " + e);
            }
        }
    }
}
