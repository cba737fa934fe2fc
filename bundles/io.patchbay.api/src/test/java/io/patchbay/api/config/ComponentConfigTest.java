package io.patchbay.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

class ComponentConfigTest {
    private static final String PID = "com.example.thing";
    private static final String FILE = "felix.fileinstall.filename";

    @interface Config {
        int size_limit_bytes() default 7;

        String native$() default "auto";

        boolean log__all() default true;

        String[] names() default {"a", "b"};

        String folder() default "";
    }

    @Test
    void usesDefinitionDefaultsForAbsentValues() {
        ConfigReader settings = settings();

        assertThat(settings.getInt("size.limit.bytes", 0, 10)).isEqualTo(7);
        assertThat(settings.getString("native")).isEqualTo("auto");
        assertThat(settings.getBoolean("log_all")).isTrue();
        assertThat(settings.getStringList("names")).containsExactly("a", "b");
        assertThat(settings.getPath("folder")).isEmpty();
    }

    @Test
    void acceptsTypedAndStringValues() {
        ConfigReader settings =
                settings(
                        "size.limit.bytes", " 9 ",
                        "log_all", false,
                        "names", "x, y,",
                        "folder", "/tmp/x");

        assertThat(settings.getInt("size.limit.bytes", 0, 10)).isEqualTo(9);
        assertThat(settings.getBoolean("log_all")).isFalse();
        assertThat(settings.getStringList("names")).containsExactly("x", "y");
        assertThat(settings.getPath("folder")).contains(Path.of("/tmp/x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"11", "-1", "1.5", "ten", "99999999999999999999"})
    void reportsInvalidNumber(String value) {
        ConfigReader settings =
                settings("size.limit.bytes", value, FILE, "file:/etc/com.example.thing-a.cfg");

        assertThatThrownBy(() -> settings.getInt("size.limit.bytes", 0, 10))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(
                        "com.example.thing-a.cfg: size.limit.bytes = "
                                + value
                                + ": expected an integer from 0 to 10");
    }

    @Test
    void reportsInvalidChoice() {
        assertThatThrownBy(() -> settings("native", "fast").getChoice("native", "auto", "nio"))
                .hasMessage("com.example.thing: native = fast: expected one of auto, nio");
    }

    @Test
    void rejectsUnknownKey() {
        assertThatThrownBy(() -> settings("component.id", 1L, "fodler", "x"))
                .hasMessage(
                        PID + ": fodler is an unknown key; the closest valid key is \"folder\"");
    }

    @Test
    void rejectsDuplicateKey(@TempDir Path etc) throws Exception {
        Path file = Files.writeString(etc.resolve(PID + ".cfg"), "folder = a\nfolder: b");

        assertThatThrownBy(() -> settings(FILE, file.toUri().toString(), "folder", "b"))
                .hasMessage(file + ": folder is set more than once");
    }

    @Test
    void rejectsPlaceholderThatWouldBecomeEmpty(@TempDir Path etc) throws Exception {
        Path file =
                Files.writeString(etc.resolve(PID + ".cfg"), "folder = ${user.dir}/${TLS_CERT}");

        assertThatThrownBy(() -> settings(FILE, file.toUri().toString(), "folder", ""))
                .hasMessageContainingAll(file + ": folder", "${TLS_CERT}", "$[env:TLS_CERT]");
    }

    @Test
    void reportsEmptyValueAsNotSet() {
        assertThatThrownBy(() -> settings("size.limit.bytes", "").getInt("size.limit.bytes", 0, 10))
                .hasMessageContaining(
                        "size.limit.bytes is not set, expected an integer from 0 to 10");
    }

    @Test
    void suggestsNoKeyIfNoneIsSimilar() {
        assertThatThrownBy(() -> settings("banana", "x"))
                .hasMessageEndingWith("banana is an unknown key");
    }

    @ParameterizedTest
    @CsvSource({
        "a.s, 1500ms, whole seconds",
        "a.ms, 1.5s, 'ms, s, m, h or d'",
        "a.bytes, 16MB, 'B, KiB, MiB or GiB'"
    })
    void explainsValidUnits(String key, String value, String expected) {
        assertThatThrownBy(() -> ConfigReader.of(Map.of(key, value)).getInt(key, 0, 100))
                .hasMessageContaining(expected);
    }

    @Test
    void rejectsUnsetVariable() {
        assertThatThrownBy(() -> settings("folder", "$[env:DIR]"))
                .hasMessageEndingWith("folder refers to the unset environment variable DIR");
    }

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

    @Test
    void reportsInvalidPathAsInvalidSetting() {
        assertThatThrownBy(() -> settings("folder", "a\0b").getPath("folder"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("expected a path");
    }

    private static ConfigReader settings(Object... pairs) {
        var properties = new HashMap<String, Object>();
        for (int i = 0; i < pairs.length; i += 2) {
            properties.put((String) pairs[i], pairs[i + 1]);
        }
        return ComponentConfig.read(PID, Config.class, properties);
    }
}
