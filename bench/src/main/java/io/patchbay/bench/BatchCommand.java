package io.patchbay.bench;

import io.patchbay.bench.load.LoadCommand;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/**
 * Runs many workloads in one JVM, so that the load generator is JIT-compiled only once. A workload
 * that reports its failure in its result does not stop the batch.
 */
@Command(
        name = "batch",
        description = "Runs workloads in sequence and prints one JSON line for each.")
final class BatchCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "FILE",
            description = "one line per workload, with the arguments of 'load' separated by tabs")
    private Path file = Path.of("");

    @Override
    public Integer call() throws IOException {
        for (String line : Files.readAllLines(file)) {
            int exitCode =
                    new CommandLine(new LoadCommand())
                            .setCaseInsensitiveEnumValuesAllowed(true)
                            .setExitCodeExceptionMapper(exception -> ExitCode.USAGE)
                            .execute(line.split("\t", -1));
            if (exitCode == ExitCode.USAGE) {
                return exitCode;
            }
        }
        return ExitCode.OK;
    }
}
