package io.patchbay.api.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.wamp.InvalidOptionException;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

class ConfigReaderTest {
    @Test
    void acceptsTypedAndStringValues() {
        var options =
                ConfigReader.of(
                        Map.of("a", 7L, "b", "7", "c", "on", "d", true, "e", List.of("x", " y ")));

        assertThat(options.getInt("a", 0, 1, 9)).isEqualTo(7);
        assertThat(options.getInt("b", 0, 1, 9)).isEqualTo(7);
        assertThat(options.getBoolean("c", false)).isTrue();
        assertThat(options.getBoolean("d", false)).isTrue();
        assertThat(options.getStringList("e")).containsExactly("x", "y");
        assertThat(ConfigReader.of(Map.of("e", "x, y")).getStringList("e"))
                .containsExactly("x", "y");
    }

    @Test
    void returnsDefaultForAbsentOrNullValue() {
        var values = new HashMap<String, Object>();
        values.put("partition", null);
        var options = ConfigReader.of(values);

        assertThat(options.getInt("partition", 3, 0, 9)).isEqualTo(3);
        assertThat(options.getChoice("acks", "all", "leader")).isEqualTo("all");
        assertThat(options.getDuration("wait", Duration.ofSeconds(1))).hasSeconds(1);
        assertThat(options.getSection("tls").getBoolean("verify", true)).isTrue();
    }

    @Test
    void parsesDurationUnits() {
        var options = ConfigReader.of(Map.of("a", "10s", "b", 500L, "c", "2 m", "d", "soon"));

        assertThat(options.getDuration("a", Duration.ZERO)).hasSeconds(10);
        assertThat(options.getDuration("b", Duration.ZERO)).hasMillis(500);
        assertThat(options.getDuration("c", Duration.ZERO)).hasMinutes(2);
        assertThatThrownBy(() -> options.getDuration("d", Duration.ZERO))
                .hasMessageContaining(
                        "option 'd' is \"soon\", expected a duration such as 500ms or 10s");
    }

    @Test
    void reportsInvalidValueWithItsPath() {
        var options = ConfigReader.of(Map.of("tls", Map.of("port", "many")));

        assertThatThrownBy(() -> options.getSection("tls").getInt("port", 1, 1, 65535))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessage("option 'tls.port' is \"many\", expected an integer from 1 to 65535");
        assertThatThrownBy(() -> options.getString("url"))
                .hasMessage("option 'url' is missing, expected text");
    }

    @Test
    void listsUnusedKeys() {
        var options =
                ConfigReader.of(Map.of("url", "u", "ulr", "u", "tls", Map.of("ca", "c", "x", 1L)));

        options.getString("url");
        options.getSection("tls").getString("ca");

        assertThat(options.unusedKeys()).containsExactlyInAnyOrder("ulr", "tls.x");
    }
}
