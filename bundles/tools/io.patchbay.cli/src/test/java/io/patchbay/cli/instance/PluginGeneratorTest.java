package io.patchbay.cli.instance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class PluginGeneratorTest {
    /** Contains {@code sdk/templates}, as a distribution does. */
    private static final Path SOURCE_ROOT = Path.of("../../..");

    @TempDir private Path directory;

    private void assertRejected(String kind, String name, String error) {
        assertThatThrownBy(() -> PluginGenerator.generate(kind, name, SOURCE_ROOT, directory))
                .hasMessageContaining(error)
                .isInstanceOfSatisfying(
                        CommandException.class,
                        e -> assertThat(e.exitCode()).isEqualTo(ExitCode.USAGE));
    }

    @Test
    void derivesPackageAndClassFromHyphenatedName() throws IOException {
        PluginGenerator.generate("connector", "my-broker2", SOURCE_ROOT, directory);

        Path sources =
                directory.resolve("my-broker2/src/main/java/com/example/connector/mybroker2");
        assertThat(sources.resolve("MyBroker2Connector.java"))
                .content()
                .contains("package com.example.connector.mybroker2;", "\"=my-broker2\"");
    }

    @ParameterizedTest
    @CsvSource({"outbound, SpoolSink, SpoolSource", "inbound, SpoolSource, SpoolSink"})
    void generatesOneDirection(String kind, String present, String absent) throws IOException {
        PluginGenerator.generate(kind, "db", SOURCE_ROOT, directory);

        Path sources = directory.resolve("db/src/main/java/com/example/connector/db");
        assertThat(sources.resolve("DbConnector.java"))
                .content()
                .contains(present)
                .doesNotContain(absent);
        assertThat(sources.resolve(absent + ".java")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "transport, quic, 'expected connector, outbound, inbound, auth, serializer, interceptor or service'",
        "connector, Nats, lower-case",
        "connector, 0mq, lower-case",
        "connector, ../nats, lower-case",
        "connector, nats-, lower-case",
        "connector, na--ts, lower-case",
        "connector, a2345678901234567890123456789012345678901, at most 40",
        "auth, native, Java keyword",
        "auth, nu-ll, Java keyword",
        "connector, http, shipped plug-in",
        "auth, wamp-scram, shipped plug-in"
    })
    void rejectsInvalidArguments(String kind, String name, String error) {
        assertRejected(kind, name, error);

        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "connector, bridge, bridge",
        "auth, auth, auth",
        "serializer, serializers, serializer"
    })
    void rejectsNameOfEveryShippedBundle(String kind, String group, String name) {
        String prefix = "io.patchbay." + name + ".";
        File bundles = SOURCE_ROOT.resolve("bundles").resolve(group).toFile();

        assertThat(bundles.list((parent, bundle) -> bundle.startsWith(prefix)))
                .isNotEmpty()
                .allSatisfy(
                        bundle ->
                                assertRejected(
                                        kind, bundle.replace(prefix, ""), "shipped plug-in"));
    }

    @Test
    void escapesPercentSignOfHomeOnlyInUrl() throws IOException {
        Path home =
                Files.createSymbolicLink(directory.resolve("a%2Fb"), SOURCE_ROOT.toAbsolutePath());

        PluginGenerator.generate("auth", "keys", home, directory);

        assertThat(directory.resolve("keys/pom.xml"))
                .content()
                .contains("a%2Fb</patchbay.home>", "a%252Fb/sdk/repository");
    }

    @Test
    void removesProjectIfTemplateIsMissing(@TempDir Path home) throws IOException {
        Path common = Files.createDirectories(home.resolve("sdk/templates/common/src"));
        Files.writeString(common.resolve("file"), "");

        assertThatThrownBy(() -> PluginGenerator.generate("auth", "keys", home, directory))
                .isInstanceOf(IOException.class);

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void leavesExistingDirectoryUnchanged() throws IOException {
        Path existing = Files.createDirectory(directory.resolve("nats"));

        assertRejected("connector", "nats", "already exists");

        assertThat(existing).isEmptyDirectory();
    }
}
