package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class PluginGeneratorTest {
    /** Contains {@code sdk/templates}, as a distribution does. */
    private static final Path SOURCE_ROOT = Path.of("../..");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    @TempDir private Path directory;

    private int run(String command) {
        return PluginGenerator.run(
                List.of(command.split(" ")),
                SOURCE_ROOT,
                directory,
                new PrintStream(out),
                new PrintStream(err));
    }

    @Test
    void derivesPackageAndClassFromHyphenatedName() {
        assertThat(run("new connector my-broker2")).isZero();

        Path sources =
                directory.resolve("my-broker2/src/main/java/com/example/connector/mybroker2");
        assertThat(sources.resolve("MyBroker2Connector.java"))
                .content()
                .contains("package com.example.connector.mybroker2;", "\"=my-broker2\"");
    }

    @ParameterizedTest
    @CsvSource({
        "new connector, Usage:",
        "old connector nats, Usage:",
        "new transport quic, 'expected connector, auth or serializer'",
        "new connector Nats, lower-case",
        "new connector 0mq, lower-case",
        "new connector ../nats, lower-case",
        "new connector nats-, lower-case",
        "new connector na--ts, lower-case",
        "new connector a2345678901234567890123456789012345678901, at most 40",
        "new auth native, Java keyword",
        "new auth nu-ll, Java keyword",
        "new connector http, shipped plug-in",
        "new auth wamp-scram, shipped plug-in"
    })
    void rejectsInvalidArguments(String command, String error) {
        assertThat(run(command)).isEqualTo(2);

        assertThat(err.toString()).contains(error);
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"connector, bridge", "auth, auth", "serializer, serializer"})
    void rejectsNameOfEveryShippedBundle(String kind, String group) {
        String prefix = "io.patchbay." + group + ".";
        File bundles = SOURCE_ROOT.resolve("bundles").toFile();

        assertThat(bundles.list((parent, bundle) -> bundle.startsWith(prefix)))
                .isNotEmpty()
                .allMatch(bundle -> run("new " + kind + " " + bundle.replace(prefix, "")) == 2);
    }

    @Test
    void leavesExistingDirectoryUnchanged() throws IOException {
        Path existing = Files.createDirectory(directory.resolve("nats"));

        assertThat(run("new connector nats")).isEqualTo(2);

        assertThat(err.toString()).contains("already exists");
        assertThat(existing).isEmptyDirectory();
    }

    @Test
    void printsHelp() {
        assertThat(run("new connector --help")).isZero();

        assertThat(out.toString()).startsWith("Usage: patchbay plugin new");
    }
}
