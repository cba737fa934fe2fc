package io.patchbay.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

class ComponentConfigTest {
    private static final String PID = "com.example.thing";
    private static final String FILE = "patchbay.config.file";

    @ParameterizedTest
    @CsvSource({
        "file:/etc/com.example.thing-public.cfg, public",
        "file:/etc/com.example.thing-a-b.cfg, a-b",
        "file:/etc/com.example.thing~c.config, c",
        "file:/etc/com.example.thing.cfg, default"
    })
    void derivesInstanceNameFromFileName(String file, String name) {
        assertThat(ComponentConfig.instanceName(PID, Map.of(FILE, file))).isEqualTo(name);
    }

    @Test
    void derivesInstanceNameFromPidWithoutFile() {
        assertThat(ComponentConfig.instanceName(PID, Map.of("service.pid", "com.example.thing~d")))
                .isEqualTo("d");
        assertThat(ComponentConfig.instanceName(PID, Map.of())).isEqualTo("default");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<<<<<<< HEAD",
                "||||||| base",
                "=======",
                ">>>>>>> main",
                "= secret",
                "a = secret",
                "b = \\uXYZW"
            })
    void namesTheLineThatCannotBeParsed(String line, @TempDir Path etc) throws IOException {
        Path file = Files.writeString(etc.resolve("a.cfg"), "# comment \\\na = 1, \\\n 2\n" + line);

        assertThatThrownBy(() -> ComponentConfig.load(file))
                .hasMessageStartingWith(file + ": line 4: ")
                .hasMessageNotContaining("secret");
    }

    @Test
    void readsThePropertiesFormat(@TempDir Path etc) throws IOException {
        String text = "a = 1, \\\r\n # 2\r\n\n ! c \\\nb: x\\\\\nc\\=d y\ne = \\\n\nf\ng = z\\";
        var expected = new Properties();
        expected.load(new StringReader(text));

        Path file = Files.writeString(etc.resolve("a.cfg"), "\uFEFF" + text);

        assertThat(ComponentConfig.load(file)).isEqualTo(expected);
    }
}
