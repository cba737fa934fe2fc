package io.patchbay.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Smoke test for the executable benchmark jar. */
class BenchJarIT {
    @Test
    void runsStandaloneAndListsCommands() throws Exception {
        Process bench =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-jar",
                                System.getProperty("bench.jar"),
                                "--help")
                        .redirectErrorStream(true)
                        .start();
        String output = new String(bench.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(bench.waitFor()).as(output).isZero();
        assertThat(output).contains("load", "micro", "relay");
    }
}
