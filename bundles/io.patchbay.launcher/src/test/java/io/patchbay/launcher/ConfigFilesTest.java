package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class ConfigFilesTest {
    @TempDir Path etc;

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

        assertThatThrownBy(new ConfigFiles(etc)::validate)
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

        assertThatCode(new ConfigFiles(etc)::validate).doesNotThrowAnyException();
    }

    @Test
    void reportsAllAmbiguities() throws IOException {
        Files.createFile(etc.resolve("io.patchbay.http-a.cfg"));
        Files.createFile(etc.resolve("io.patchbay.http~a.cfg"));
        Files.writeString(etc.resolve("io.patchbay.core.cfg"), "a = 1\na = 2");
        Files.writeString(etc.resolve("io.patchbay.metrics.MetricsRoute.cfg"), "listener = a");

        assertThatThrownBy(new ConfigFiles(etc)::validate)
                .hasMessageContainingAll(
                        "configure the same component",
                        "a is set more than once",
                        "listener is an unknown key");
    }

    @ParameterizedTest
    @CsvSource({
        "transport.websocket, listener",
        "identity.endpoints-a, listener",
        "gateway.rest, patchbay.http.listener",
        "metrics.MetricsRoute, patchbay.http.listener"
    })
    void rejectsUndefinedListener(String component, String key) throws IOException {
        Path file = etc.resolve("io.patchbay." + component + ".cfg");
        Files.writeString(file, key + " = pubic");
        assertThatThrownBy(new ConfigFiles(etc)::validate)
                .hasMessageContainingAll(
                        file.toString(), "pubic", "closest valid name is \"public\"");

        Files.createFile(etc.resolve("io.patchbay.http-pubic.cfg"));
        assertThatCode(new ConfigFiles(etc)::validate).doesNotThrowAnyException();
    }
}
