package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.Ports;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Runs the commands in {@code docs/guides/clustering.md}. */
@Tag("extended")
class ClusteringPageIT {
    private static final Path PAGE = Path.of("../distribution/docs/guides/clustering.md");

    @TempDir private Path folder;

    @Test
    void documentedCommandsFormClusterAndCreateCertificates() throws Exception {
        List<String> blocks =
                Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL)
                        .matcher(Files.readString(PAGE))
                        .results()
                        .map(block -> block.group(1))
                        .toList();
        assertThat(blocks).hasSize(4);
        try (RouterProcess installation = RouterProcess.in(folder)) {
            Files.writeString(
                    installation.etc("patchbay.properties"),
                    "port.offset = $[env:PATCHBAY_PORT_OFFSET;default=0]\n");
            String port = Integer.toString(Ports.reserve());
            // The commands that inspect the cluster must run before it stops.
            String inspect =
                    blocks.get(3).replaceAll("(?m)^bin/patchbay \\S+ \\S+", "$0 --name n1");
            // A node remembers its port offset and seeds.
            String restart = "bin/patchbay stop --name n2\nbin/patchbay start --name n2\n";
            String stopWithoutName = "if bin/patchbay stop; then exit 1; fi\n";
            String start = blocks.get(0).replace("18086", port);
            run(installation, port, start + restart + stopWithoutName + inspect + blocks.get(1));
            run(installation, port, blocks.get(2));

            assertThat(installation.base().resolve("nodes/n2/log/console.log"))
                    .content()
                    .contains("linked with n1");
            assertThat(installation.etc("tls")).isDirectoryContaining("glob:**/n2.crt");
        }
    }

    private void run(RouterProcess installation, String port, String commands) throws Exception {
        Path output = folder.resolve("printed.txt");
        ProcessBuilder shell = installation.script("help");
        String script = shell.command().getFirst();
        shell.command("bash", "-e", "-c", commands.replace("bin/patchbay", "'" + script + "'"));
        shell.redirectOutput(output.toFile());
        shell.environment().put("PATCHBAY_CLUSTER_PORT", port);
        shell.environment().put("PATCHBAY_START_TIMEOUT_S", "240");
        Process process = shell.start();
        try {
            assertThat(process.waitFor(8, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
