package io.patchbay.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class SettingsBinderTest {
    private static final String PID = "com.example.thing";
    private static final String FILE = "patchbay.config.file";
    private static final Path BASE = Path.of("/base");

    enum Mode {
        AUTO,
        X_FAST
    }

    record Limits(
            @Setting(key = "items.max", byDefault = "7", max = "10") int items,
            @Setting(key = "body.limit", byDefault = "1MiB", min = "1KiB") int bodyBytes) {}

    @SettingsFile(pid = PID)
    record Thing(
            Limits limits,
            @Setting(key = "timeout", byDefault = "10s", max = "1h", restart = true)
                    @Description("Timeout.")
                    Duration timeout,
            @Setting(key = "mode", byDefault = "auto") Mode mode,
            @Setting(key = "enabled", byDefault = "true") boolean isEnabled,
            @Setting(key = "percent", byDefault = "100", max = "100") double percent,
            @Setting(key = "names", byDefault = "a,b") List<String> names,
            @Setting(key = "folder") Optional<Path> folder,
            @Setting(key = "header.host", byDefault = "a") String host,
            @Setting(key = "header.*") Map<String, String> headers) {
        Thing {
            SettingsBinder.require(!host.contains("/"), "header.host", "a host name");
            SettingsBinder.require(!headers.containsKey("token"), "header.token", "no token");
        }
    }

    @Test
    void usesDefaultsForAbsentKeys() {
        assertThat(bind())
                .isEqualTo(
                        new Thing(
                                new Limits(7, 1 << 20),
                                Duration.ofSeconds(10),
                                Mode.AUTO,
                                true,
                                100,
                                List.of("a", "b"),
                                Optional.empty(),
                                "a",
                                Map.of()));
    }

    @Test
    void acceptsTypedAndStringValues() {
        Thing thing =
                bind(
                        "items.max", " 9 ",
                        "body.limit", "2KiB",
                        "timeout", 0,
                        "mode", "x-fast",
                        "enabled", false,
                        "percent", "0.5",
                        "names", "x, y,",
                        "folder", "x",
                        "header.host", "b",
                        "header.x.y", "z");

        assertThat(thing)
                .isEqualTo(
                        new Thing(
                                new Limits(9, 2048),
                                Duration.ZERO,
                                Mode.X_FAST,
                                false,
                                0.5,
                                List.of("x", "y"),
                                Optional.of(BASE.resolve("x")),
                                "b",
                                Map.of("x.y", "z")));
    }

    @ParameterizedTest
    @CsvSource({
        "items.max, 11, an integer from 0 to 10",
        "items.max, -1, an integer from 0 to 10",
        "items.max, 1.5, an integer from 0 to 10",
        "items.max, 99999999999999999999, an integer from 0 to 10",
        "timeout, 30, 'a duration from 0 to 1h with a unit (ms, s, m, h or d)'",
        "timeout, 1.5s, a duration",
        "timeout, 2h, a duration",
        "body.limit, 2048, 'a size from 1KiB to 2147483647B with a unit (B, KiB, MiB or GiB)'",
        "body.limit, 16MB, a size",
        "body.limit, 2GiB, a size",
        "body.limit, 0, a size",
        "percent, NaN, a number from 0 to 100",
        "mode, fast, 'one of auto, x-fast'",
        "enabled, yes, true or false",
        "folder, a\0b, a path",
        "header.host, a/b, a host name"
    })
    void reportsFileKeyValueAndExpectation(String key, String value, String expected) {
        assertThatThrownBy(() -> bind(key, value, FILE, "file:/etc/com.example.thing-a.cfg"))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(
                        "com.example.thing-a.cfg: %s = %s: expected %s", key, value, expected);
    }

    @Test
    void omitsValueOfWildcardKeyFromError() {
        assertThatThrownBy(() -> bind("header.token", "secret"))
                .hasMessage(PID + ": header.token is invalid, expected no token");
    }

    @Test
    void reportsEmptyValueAsNotSet() {
        assertThatThrownBy(() -> bind("items.max", ""))
                .hasMessageContaining("items.max is not set, expected an integer from 0 to 10");
    }

    @Test
    void rejectsUnknownKey() {
        assertThatThrownBy(() -> bind("component.id", 1L, "timeout.ms", "x"))
                .hasMessage(
                        PID
                                + ": timeout.ms is an unknown key; the closest valid key is \"timeout\"");
    }

    @Test
    void suggestsNoKeyIfNoneIsSimilar() {
        assertThatThrownBy(() -> bind("banana", "x"))
                .hasMessageEndingWith("banana is an unknown key");
    }

    @Test
    void keepsPropertiesOfEarlierVersionOfRejectedFile(@TempDir Path etc) throws Exception {
        Path file = Files.writeString(etc.resolve(PID + ".cfg"), "folder = a\nfolder: b");

        assertThatThrownBy(() -> ComponentConfig.loadCfg(file))
                .hasMessage(file + ": line 2: folder is set more than once");
        assertThat(bind(FILE, file.toUri().toString(), "folder", "c"))
                .isEqualTo(bind("folder", "c"));
    }

    @Test
    void rejectsPlaceholderThatWouldBecomeEmpty(@TempDir Path etc) throws Exception {
        Path file =
                Files.writeString(etc.resolve(PID + ".cfg"), "folder = ${user.dir}/${TLS_CERT}");

        assertThatThrownBy(() -> ComponentConfig.loadCfg(file))
                .hasMessageContainingAll(file + ": folder", "${TLS_CERT}", "$[env:TLS_CERT]");
    }

    @Test
    void rejectsUnsetVariable() {
        assertThatThrownBy(() -> bind("folder", "$[env:DIR]"))
                .hasMessageEndingWith("folder refers to the unset environment variable DIR");
    }

    @Test
    void addsBoundsAndRestartToDescription() {
        assertThat(SettingsBinder.keys(Thing.class).get(2).description())
                .isEqualTo("Timeout. From 0 to 1h. Requires a restart.");
    }

    record Link(
            @Setting(key = "hosts") List<String> hosts,
            @Setting(
                            key = "mode",
                            byDefault = "a_b",
                            choices = {"a_b", "3.1"})
                    String mode,
            @Setting(key = "will.delay", byDefault = "1s") Duration delay,
            @Setting(key = "will.size", max = "1KiB") Optional<Integer> size,
            @Setting(key = "pin", secret = true) Optional<Integer> pin,
            @Setting(key = "extra.*") Map<String, Object> extra) {
        Link {
            SettingsBinder.require(size.orElse(0) != 7, "will.size", "another size");
            SettingsBinder.require(!extra.containsKey("a.b"), "extra.a.b", "no value");
        }
    }

    @Test
    void bindsDocumentAndLeavesUnknownKeys() {
        var document =
                ConfigReader.of(
                        Map.of(
                                "hosts", List.of("a,b", "c"),
                                "mode", 3.1,
                                "will", Map.of("delay", 20, "size", "1KiB", "typo", 1),
                                "extra", Map.of("x", List.of(1))));

        assertThat(SettingsBinder.bind(Link.class, document))
                .isEqualTo(
                        new Link(
                                List.of("a,b", "c"),
                                "3.1",
                                Duration.ofMillis(20),
                                Optional.of(1024),
                                Optional.empty(),
                                Map.of("x", List.of(1))));
        assertThat(document.unusedKeys()).containsExactly("/will/typo");
        assertThat(SettingsBinder.bind(Link.class, ConfigReader.of(Map.of())).delay())
                .hasSeconds(1);
    }

    @Test
    void reportsPointerOfInvalidMemberWithoutSecrets() {
        Map.<String, Map<String, ?>>of(
                        "/mode is \"c\", expected one of a_b, 3.1", Map.of("mode", "c"),
                        "/will/size is 7, expected another size", Map.of("will", Map.of("size", 7)),
                        "/pin is invalid, expected an integer", Map.of("pin", "hidden"),
                        "/extra/a.b is invalid", Map.of("extra", Map.of("a.b", "hidden")))
                .forEach(
                        (message, document) ->
                                assertThatThrownBy(
                                                () ->
                                                        SettingsBinder.bind(
                                                                Link.class,
                                                                ConfigReader.of(document)))
                                        .hasMessageStartingWith(message));
    }

    @Test
    void findsAllErrorsOfDocument() {
        var document =
                ConfigReader.of(Map.of("mode", "c", "will", Map.of("size", 7), "pin", "hidden"));

        assertThat(SettingsBinder.findErrors(Link.class, document))
                .extracting(ConfigException::path)
                .containsExactlyInAnyOrder("/mode", "/will/size", "/pin");
        assertThat(SettingsBinder.findErrors(Link.class, ConfigReader.of(Map.of()))).isEmpty();
    }

    private static Thing bind(Object... pairs) {
        var properties = new HashMap<String, Object>();
        for (int i = 0; i < pairs.length; i += 2) {
            properties.put((String) pairs[i], pairs[i + 1]);
        }
        return SettingsBinder.bind(Thing.class, properties, BASE);
    }

    record Paths(
            @Setting(key = "inputs") List<Path> inputs,
            @Setting(key = "output", writable = true) Path output) {}

    @Test
    void namedNodeSharesOnlyWhatItReadsWhileItSharesTheConfiguration(@TempDir Path base)
            throws Exception {
        Path node = Files.createDirectories(base.resolve("nodes/n2"));
        Files.createSymbolicLink(node.resolve("etc"), Files.createDirectory(base.resolve("etc")));
        var properties = Map.of("inputs", "web, data/key", "output", "store");

        assertThat(SettingsBinder.bind(Paths.class, PID, properties, node))
                .isEqualTo(
                        new Paths(
                                List.of(base.resolve("web"), node.resolve("data/key")),
                                node.resolve("store")));

        Files.delete(node.resolve("etc"));
        Files.createDirectory(node.resolve("etc"));
        assertThat(SettingsBinder.bind(Paths.class, PID, properties, node).inputs())
                .contains(node.resolve("web"));
    }
}
