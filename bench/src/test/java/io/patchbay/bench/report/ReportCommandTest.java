package io.patchbay.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

class ReportCommandTest {
    private static final String README =
            "before\n<!-- results -->\nobsolete\n<!-- /results -->\nafter\n";

    @TempDir Path root;

    private final List<String> lines = new ArrayList<>(List.of("{\"Machine\": \"R&D\"}"));
    private Path readme;

    @BeforeEach
    void createReadme() throws IOException {
        readme = Files.createDirectory(root.resolve("bench")).resolve("README.md");
        Files.writeString(readme, README);
    }

    @Test
    void replacesTableWithMediansAndSpreadOfValidMeasuredRuns() throws IOException {
        run("NATS", 0, 99, "");
        run("NATS", 1, 3, "");
        run("NATS", 2, 7, "");
        run("NATS", 3, 4, "");
        run("NATS", 4, 99, ", \"lost\": 1");
        run("NATS", 5, 99, ", \"errors\": 1");

        assertThat(report()).isZero();

        assertThat(Files.readString(readme))
                .startsWith("before\n<!-- results -->\n")
                .endsWith("<!-- /results -->\nafter\n")
                .contains("- Machine: R&D", "lost messages: 2\n")
                .contains(
                        "| Calls | NATS | 123,000 ±0% | 4.00 ±50% | 50.0 ±0% | 900 ±0% | 95% / 60% |")
                .doesNotContain("obsolete", "unreliable");
    }

    @Test
    void drawsBarsInProportionAndSelectsCasesForEachChart() throws IOException {
        run("Patchbay", 1, 2, ", \"summary\": \"yes\"");
        run("NATS", 1, 4, "");

        assertThat(report()).isZero();

        assertThat(Files.readString(root.resolve("distribution/docs/images/benchmark.svg")))
                .containsSubsequence(
                        ">Patchbay<", "width=\"112.5\"", ">2.00<", ">NATS<", ">4.00<", "R&amp;D");
        assertThat(Files.readString(root.resolve("bench/images/throughput.svg")))
                .contains(">Calls<");
        assertThat(Files.readString(root.resolve("bench/images/latency.svg")))
                .doesNotContain(">Calls<");
    }

    @Test
    void warnsWhenMachineWasBusy() throws IOException {
        run("NATS", 1, 4, ", \"other_cpu_util\": 0.8");

        assertThat(report()).isZero();

        assertThat(Files.readString(readme)).contains("unreliable");
        assertThat(Files.readString(root.resolve("distribution/docs/images/benchmark.svg")))
                .contains("unreliable");
    }

    @Test
    void keepsPublishedResultsWhenServerHasNoValidRun() throws IOException {
        run("Patchbay", 1, 2, "");
        run("NATS", 1, 4, ", \"failure\": \"connection refused\"");

        assertThat(report()).isNotZero();

        assertThat(readme).hasContent(README);
        assertThat(root.resolve("bench/images")).doesNotExist();
    }

    private void run(String server, int round, double cpu, String extraFields) {
        lines.add(
                """
                {"case": "Calls", "server": "%s", "round": "%s", "router_cpu_us_per_op": %s, \
                "calls_per_s": 123456, "p50_us": 50, "p99_us": 900, "router_cpu_util": 0.95, \
                "loadgen_cpu_util": 0.6, "other_cpu_util": -0.01%s}\
                """
                        .formatted(server, round, cpu, extraFields));
    }

    private int report() throws IOException {
        Path results = Files.write(root.resolve("results.jsonl"), lines);
        return new CommandLine(new ReportCommand())
                .execute(results.toString(), "--update", root.toString());
    }
}
