package io.patchbay.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.cli.admin.ConfigApplyCommand;
import io.patchbay.cli.admin.ContractCommands;
import io.patchbay.cli.admin.HistoryCommands;
import io.patchbay.cli.admin.IntegrationCommands;
import io.patchbay.cli.admin.NodeCommands;
import io.patchbay.cli.admin.SecurityCommands;
import io.patchbay.cli.admin.TraceCommand;
import io.patchbay.cli.admin.TrafficCommands;
import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.Terminal;
import io.patchbay.cli.connection.ContextCommands;
import io.patchbay.cli.instance.AotTraining;
import io.patchbay.cli.instance.ConfigCommands;
import io.patchbay.cli.instance.Demo;
import io.patchbay.cli.instance.Doctor;
import io.patchbay.cli.instance.LifecycleCommands;
import io.patchbay.cli.instance.PluginGenerator;
import io.patchbay.cli.instance.ToolCommands;
import io.patchbay.cli.wamp.WampCommands;

import picocli.AutoComplete;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The entry point of the command line. The system properties {@code patchbay.home} and {@code
 * patchbay.base} specify the directories.
 */
public final class Main {
    private Main() {}

    public static void main(String... arguments) {
        // The launcher's classes would otherwise open the router's log files.
        System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        Path home = Path.of(System.getProperty("patchbay.home", ".")).toAbsolutePath().normalize();
        Path base =
                Path.of(System.getProperty("patchbay.base", home.toString()))
                        .toAbsolutePath()
                        .normalize();
        var terminal =
                new Terminal(
                        System.in,
                        writer(FileDescriptor.out),
                        writer(FileDescriptor.err),
                        Boolean.getBoolean("patchbay.terminal"));
        var environment = new Environment(home, base, System.getenv(), terminal);
        if (environment.variable(AotTraining.CLI_OUTPUT_VARIABLE).isPresent()) {
            AotTraining.COMMANDS.forEach(line -> execute(environment, line.split(" ")));
            System.exit(0);
        }
        System.exit(execute(environment, arguments));
    }

    /** Bypasses {@code System.out}, which hides a closed pipe. */
    private static PrintWriter writer(FileDescriptor descriptor) {
        return new PrintWriter(new FileOutputStream(descriptor), false, UTF_8);
    }

    /** Runs a command and returns its exit code. */
    public static int execute(Environment environment, String... arguments) {
        var line = new ArrayList<>(List.of(arguments));
        if (line.isEmpty() || line.getFirst().equals("help")) {
            line.remove("help");
            line.add("--help");
        } else if (line.getFirst().equals("--version")) {
            line.set(0, "version");
        }
        return commands().execute(environment, line.toArray(String[]::new));
    }

    /** Returns the tree of all commands. */
    static Command commands() {
        return Command.of(
                        "patchbay",
                        "Runs, manages and uses a Patchbay router. See docs/reference/cli.md.")
                .section(
                        "Run a router",
                        Demo.command(),
                        LifecycleCommands.start(),
                        LifecycleCommands.run(),
                        LifecycleCommands.stop(),
                        LifecycleCommands.status())
                .section(
                        "Use it as a client",
                        WampCommands.call(),
                        WampCommands.publish(),
                        WampCommands.subscribe(),
                        WampCommands.register())
                .section(
                        "Control access",
                        SecurityCommands.realm(),
                        SecurityCommands.user(),
                        SecurityCommands.groups(),
                        SecurityCommands.grant(),
                        SecurityCommands.source())
                .section(
                        "Connect other systems",
                        IntegrationCommands.bridge(),
                        IntegrationCommands.api(),
                        IntegrationCommands.relay(),
                        ContractCommands.contract())
                .section(
                        "Find out what happens",
                        Doctor.command(),
                        SecurityCommands.session(),
                        TrafficCommands.top(),
                        TraceCommand.command(),
                        TrafficCommands.failures(),
                        NodeCommands.log())
                .section(
                        "Manage nodes and their data",
                        ConfigCommands.config().subcommands(List.of(ConfigApplyCommand.command())),
                        NodeCommands.cluster().subcommands(ToolCommands.certificates()),
                        HistoryCommands.history(),
                        HistoryCommands.room(),
                        NodeCommands.detached(),
                        NodeCommands.backup(),
                        ToolCommands.store())
                .section(
                        "Extend it",
                        NodeCommands.feature(),
                        NodeCommands.bundle(),
                        LifecycleCommands.check(),
                        PluginGenerator.command())
                .section(
                        "Set up",
                        ContextCommands.context(),
                        ToolCommands.importConfiguration(),
                        AotTraining.command(),
                        completion(),
                        LifecycleCommands.version())
                .details(
                        """
                Environment:
                  PATCHBAY_BASE  instance directory (etc, deploy, data, log); default: the installation
                  PATCHBAY_OPTS  additional JVM options of the router (JAVA_OPTS is also used)
                  JAVA_HOME      the Java to use, if it is 21 or later; default: the newest installed""")
                .example("call wamp.session.count", "user add --help");
    }

    private static Command completion() {
        return Command.of("completion", "Print a completion script for Bash and Zsh.")
                .details("To enable it in the current shell: source <(patchbay completion)")
                .example("> ~/.local/share/bash-completion/completions/patchbay")
                .runs(
                        invocation ->
                                invocation
                                        .terminal()
                                        .out()
                                        .print(
                                                AutoComplete.bash(
                                                        "patchbay",
                                                        commands().toCommandLine(List.of()))));
    }
}
