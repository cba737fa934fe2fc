package io.patchbay.bench;

import io.patchbay.bench.load.LoadCommand;
import io.patchbay.bench.micro.MicroCommand;
import io.patchbay.bench.report.ReportCommand;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ScopeType;

/** Entry point of {@code patchbay-bench.jar}. */
@Command(
        name = "patchbay-bench",
        description = "Benchmarks WAMP routers.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        subcommands = {
            LoadCommand.class,
            BatchCommand.class,
            RelayCommand.class,
            HelloCommand.class,
            ReportCommand.class,
            MicroCommand.class
        })
public final class Bench {
    private Bench() {}

    public static void main(String... arguments) {
        CommandLine commandLine = new CommandLine(new Bench());
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        System.exit(commandLine.execute(arguments));
    }
}
