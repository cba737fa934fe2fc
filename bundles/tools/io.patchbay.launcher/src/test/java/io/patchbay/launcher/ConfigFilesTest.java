package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.SettingsFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;

class ConfigFilesTest {
    @TempDir Path etc;

    private ConfigFiles files() {
        var components = new HashMap<String, SettingsFile.Instances>();
        for (String name :
                List.of("core", "security", "store", "gateway.rest", "management.rest")) {
            components.put("io.patchbay." + name, SettingsFile.Instances.ONE);
        }
        for (String name :
                List.of("http", "auth.jwt", "identity.endpoints", "transport.websocket")) {
            components.put("io.patchbay." + name, SettingsFile.Instances.ONE_OR_MORE);
        }
        return new ConfigFiles(components, etc);
    }

    @ParameterizedTest
    @CsvSource({
        "io.patchbay.securty.cfg, io.patchbay.security.cfg",
        "io.pachbay.security.cfg, io.patchbay.security.cfg",
        "security.cfg, io.patchbay.security.cfg",
        "io.patchbay.core-old.cfg, io.patchbay.core.cfg",
        "io.patchbay.htp-a.cfg, io.patchbay.http[-<name>].cfg"
    })
    void rejectsUnknownFile(String name, String closest) throws IOException {
        Files.createFile(etc.resolve(name));

        assertThatThrownBy(files()::validate)
                .hasMessageEndingWith(
                        name
                                + ": unknown configuration file; the closest valid name is "
                                + closest);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "com.acme.core.cfg",
                "io.patchbay.transport.websocket-tls.cfg",
                "com.acme.patchbay.store.cfg",
                "io.patchbay.auth.jwt-a-b.cfg",
                "io.patchbay.core.cfg.bak"
            })
    void acceptsPluginFilesAndFilesOfAbsentBundles(String name) throws IOException {
        Files.createFile(etc.resolve(name));

        assertThatCode(files()::validate).doesNotThrowAnyException();
    }

    @Test
    void reportsAllAmbiguities() throws IOException {
        Files.createFile(etc.resolve("io.patchbay.http-a.cfg"));
        Files.createFile(etc.resolve("io.patchbay.http~a.cfg"));
        Files.writeString(etc.resolve("io.patchbay.core.cfg"), "a = 1\na = 2");
        Files.writeString(
                etc.resolve("io.patchbay.management.rest.cfg"), "listener = admin, public");

        assertThatThrownBy(files()::validate)
                .hasMessageContainingAll(
                        "configure the same component",
                        "a is set more than once",
                        "expected a listener defined by a file");
    }

    @ParameterizedTest
    @CsvSource({
        "transport.websocket, listener",
        "identity.endpoints-a, listener",
        "gateway.rest, listener",
        "management.rest, ready.listener"
    })
    void rejectsUndefinedListener(String component, String key) throws IOException {
        Path file = etc.resolve("io.patchbay." + component + ".cfg");
        Files.writeString(file, key + " = pubic");
        assertThatThrownBy(files()::validate)
                .hasMessageContainingAll(
                        file.toString(), "pubic", "closest valid name is \"public\"");

        Files.createFile(etc.resolve("io.patchbay.http-pubic.cfg"));
        assertThatCode(files()::validate).doesNotThrowAnyException();
    }
}
