package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the example programs in {@code docs/examples}. */
@ExtendWith(InteropFixture.Extension.class)
class ExamplesIT {
    private static final Path EXAMPLES = Path.of("../../distribution/docs/examples");

    @Test
    void javaScriptExampleCallsAndPublishes(InteropFixture fixture) throws Exception {
        String output = run(fixture, Runtimes.node(), "javascript/hello.js");

        assertThat(output).contains("2 + 3 = 5", "news: hello from JavaScript");
    }

    @Test
    void pythonExampleCallsAndPublishes(InteropFixture fixture) throws Exception {
        String output = run(fixture, Runtimes.python(), "python/hello.py");

        assertThat(output).contains("2 + 3 = 5", "news: hello from Python");
    }

    @Test
    @Tag("smoke")
    void javaExampleCalls(InteropFixture fixture) throws Exception {
        Path java = Path.of(System.getProperty("java.home"), "bin/java");

        String output = run(fixture, java.toString(), "java/Hello.java");

        assertThat(output).contains("2 + 3 = 5");
    }

    @Test
    void longPollExamplePublishes(InteropFixture fixture) throws Exception {
        String url = fixture.router().url(Transport.LONG_POLL);

        String output = run(url, Runtimes.node(), "javascript/long-poll.mjs");

        assertThat(output).contains("joined as", "news: hello over HTTP");
    }

    private static String run(InteropFixture fixture, String runtime, String example)
            throws IOException, InterruptedException {
        return run(fixture.router().url(Transport.WEBSOCKET), runtime, example);
    }

    /** Runs an example against the router at the given URL and returns its output. */
    private static String run(String url, String runtime, String example)
            throws IOException, InterruptedException {
        String file = EXAMPLES.resolve(example).toAbsolutePath().toString();
        var builder = new ProcessBuilder(List.of(runtime, file, url)).redirectErrorStream(true);
        builder.environment().put("NODE_PATH", Path.of("node_modules").toAbsolutePath().toString());
        builder.environment().put("CLASSPATH", libraries());
        builder.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
        Path output = Path.of("target/interop/example.txt");
        Process process = builder.redirectOutput(output.toFile()).start();
        try {
            assertThat(process.waitFor(180, TimeUnit.SECONDS)).as("%s exits", example).isTrue();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    private static String libraries() {
        return Path.of(System.getProperty("patchbay.interop.java", "")).resolve("lib") + "/*";
    }
}
