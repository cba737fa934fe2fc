package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;

class ConsoleLogRotationTest {
    @Test
    void rotatesFileThatStaysOpen(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("console.log");
        var rotation = new ConsoleLogRotation(file, 5);

        try (var output = new FileOutputStream(file.toFile(), true)) {
            output.write("too long".getBytes(UTF_8));
            rotation.run();
            output.write("next".getBytes(UTF_8));
            rotation.run();
        }

        assertThat(folder.resolve("console.1.log")).hasContent("too long");
        assertThat(file).hasContent("next");
    }
}
