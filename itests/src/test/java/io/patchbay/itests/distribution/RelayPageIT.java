package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.testsupport.Ports;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Runs the commands in {@code docs/guides/relay.md}. */
@Tag("extended")
class RelayPageIT {
    private static final Path PAGE = Path.of("../distribution/docs/guides/relay.md");
    private static final String REALM = "com.example.shop";
    private static final Pattern PORT =
            Pattern.compile("rawsocket-default listens on \\S*:(\\d+) ");

    @TempDir private Path folder;

    @Test
    void documentedCommandsConnectTwoRouters() throws Exception {
        String commands =
                Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL)
                        .matcher(Files.readString(PAGE))
                        .results()
                        .map(block -> block.group(1))
                        .collect(Collectors.joining());
        RouterProcess installation = RouterProcess.in(folder);
        try {
            run(installation, commands.replace("18085", Integer.toString(Ports.reserve())));
            Greeter.join(port(installation, "core"), REALM, "anonymous");
            try (Caller caller = Caller.join(port(installation, "edge"), REALM, "anonymous")) {
                Greeter.await(caller);
            }
            assertThat(installation.base().resolve("nodes/core/log/console.log"))
                    .content()
                    .doesNotContain("Request denied");
        } finally {
            run(installation, "bin/patchbay stop --name edge; bin/patchbay stop --name core");
        }
    }

    private static int port(RouterProcess installation, String node) throws IOException {
        Path log = installation.base().resolve("nodes").resolve(node).resolve("log/console.log");
        Matcher matcher = PORT.matcher(Files.readString(log));
        assertThat(matcher.find()).as("a port in %s", log).isTrue();
        return Integer.parseInt(matcher.group(1));
    }

    private void run(RouterProcess installation, String commands) throws Exception {
        Path output = folder.resolve("printed.txt");
        ProcessBuilder shell = installation.script("help");
        String script = shell.command().getFirst();
        shell.command("bash", "-e", "-c", commands.replace("bin/patchbay", "'" + script + "'"));
        shell.directory(installation.base().toFile());
        shell.redirectOutput(output.toFile());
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
