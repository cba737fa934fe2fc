package io.patchbay.bench.report;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/** Prints a result file as Markdown tables. Exits with code 3 if the file contains failed runs. */
@Command(
        name = "table",
        description =
                "Prints results as Markdown tables, using the tags case, side (a, b),"
                        + " round and expect.")
public final class TableCommand implements Callable<Integer> {
    private static final int EXIT_FAILED_RUNS = 3;

    @Parameters(paramLabel = "FILE", description = "load results in JSON Lines format")
    private Path file = Path.of("results.jsonl");

    @Override
    public Integer call() throws IOException {
        List<RunResult> runs = Files.readAllLines(file).stream().map(RunResult::parse).toList();
        System.out.print(MarkdownReport.render(CaseComparison.of(runs)));
        List<String> failed =
                runs.stream()
                        .filter(RunResult::failed)
                        .map(TableCommand::failure)
                        .distinct()
                        .toList();
        failed.forEach(System.out::println);
        return failed.isEmpty() ? 0 : EXIT_FAILED_RUNS;
    }

    private static String failure(RunResult run) {
        return "Failed: %s, side %s: %s"
                .formatted(run.text("case"), run.text("side"), run.text("failure"));
    }
}
