package io.patchbay.itests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.config.ConfigReader;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.tools.ToolProvider;

/**
 * Compiles the example in {@code docs/writing-a-connector.md} against a stub library and opens a
 * connection with it.
 */
class WritingAConnectorTest {
    private static final Path PAGE = Path.of("../distribution/docs/writing-a-connector.md");
    private static final String LIBRARY =
            """
            package io.patchbay.bridge.pigeon;
            record Loft(String name, int birds) {
                java.util.concurrent.CompletionStage<Boolean> release(String to, byte[] letter) {
                    return java.util.concurrent.CompletableFuture.completedStage(true);
                }
                void close() {}
            }
            @interface Component { String property(); }
            """;

    @TempDir private Path folder;

    @Test
    void exampleCompilesAndOpensConnection() throws Exception {
        Matcher example =
                Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                        .matcher(Files.readString(PAGE));
        assertThat(example.find()).isTrue();
        Files.writeString(folder.resolve("Loft.java"), LIBRARY);
        Files.writeString(
                folder.resolve("PigeonConnector.java"),
                "package io.patchbay.bridge.pigeon; import io.patchbay.api.bridge.*; import io.patchbay.api.config.*;"
                        + example.group(1));
        compile();

        try (var loader = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            var connector =
                    (BridgeConnector)
                            loader.loadClass("io.patchbay.bridge.pigeon.PigeonConnector")
                                    .getDeclaredConstructor()
                                    .newInstance();
            ConfigReader settings = ConfigReader.of(Map.of("loft", "home", "brids", 3L));
            try (BrokerConnection connection = connector.open("post", settings)) {
                assertThat(connection.currentError()).isEmpty();
                assertThat(settings.unusedKeys()).containsExactly("/brids");
            }
        }
    }

    private void compile() throws IOException {
        String[] arguments = {
            "-proc:none",
            "-d",
            folder.toString(),
            "-classpath",
            System.getProperty("java.class.path"),
            folder.resolve("Loft.java").toString(),
            folder.resolve("PigeonConnector.java").toString()
        };
        var output = new java.io.ByteArrayOutputStream();
        int result = ToolProvider.getSystemJavaCompiler().run(null, output, output, arguments);
        assertThat(result).as(output.toString(UTF_8)).isZero();
    }
}
