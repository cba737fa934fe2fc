package io.patchbay.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
                .hasMessageContaining("/d is \"soon\", expected a duration such as 500ms or 10s");
    }

    @Test
    void reportsInvalidValueWithItsPath() {
        var options = ConfigReader.of(Map.of("tls", Map.of("port", "many")));

        assertThatThrownBy(() -> options.getSection("tls").getInt("port", 1, 1, 65535))
                .isInstanceOf(ConfigException.class)
                .hasMessage("/tls/port is \"many\", expected an integer from 1 to 65535");
        assertThatThrownBy(() -> options.getString("url"))
                .hasMessage("/url is missing, expected a string");
    }

    @Test
    void rejectsUnknownKeyAndSuggestsClosest() {
        var root = ConfigReader.of("a.json", Map.of("grants", List.of(Map.of("efect", "deny"))));
        ConfigReader grant = root.get("grants").items("grants").getFirst();
        grant.getString("uri", "");
        grant.getChoice("effect", "allow", "deny");

        assertThatThrownBy(root::rejectUnknownKeys)
                .hasMessage(
                        "a.json: /grants/0/efect is an unknown key; the closest valid key is \"effect\"");
    }

    @Test
    void acceptsAnyKeyInRawValues() {
        var root = ConfigReader.of(Map.of("meta", Map.of("a", 1), "body", Map.of("b", 2)));

        assertThat(root.getSection("meta").asMap()).containsKey("a");
        assertThat(root.value("body")).isEqualTo(Map.of("b", 2));
        root.rejectUnknownKeys();
    }

    @Test
    void convertsToUnitOfKey() {
        var root =
                ConfigReader.of(
                        Map.of("a.ms", "30s", "b.s", "2m", "c.s", "7", "max_bytes", "16MiB"));

        assertThat(root.getInt("a.ms", 0, 30_000)).isEqualTo(30_000);
        assertThat(root.getInt("b.s", 0, 999)).isEqualTo(120);
        assertThat(root.getInt("c.s", 0, 999)).isEqualTo(7);
        assertThat(root.getInt("max_bytes", 0, 1 << 30)).isEqualTo(16 << 20);
    }

    @Test
    void rejectsAmbiguousInexactAndOverflowingQuantities() {
        var values =
                Map.of(
                        "a.s",
                        "1500ms",
                        "b.bytes",
                        "1MB",
                        "c.bytes",
                        "17179869184GiB",
                        "d.ms",
                        "1KiB",
                        "e.max",
                        "1s");

        for (String key : values.keySet()) {
            assertThatThrownBy(() -> ConfigReader.of(values).getLong(key, 0, Long.MAX_VALUE))
                    .isInstanceOf(ConfigException.class);
        }
    }

    @Test
    void rejectsKeyTogetherWithItsAlias() {
        assertThatThrownBy(() -> ConfigReader.of(Map.of("a", 1, "b", 2)).get("a", "b"))
                .hasMessage("/b is 2, expected no value (conflicts with /a)");
    }
}
