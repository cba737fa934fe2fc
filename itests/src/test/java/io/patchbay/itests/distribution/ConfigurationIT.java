package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Tests that an invalid configuration fails closed. */
class ConfigurationIT {
    @TempDir private Path folder;

    enum Damage {
        BROKEN_LINK,
        UNREADABLE,
        DIRECTORY,
        CONFLICT;

        void applyTo(Path file) throws IOException {
            Files.deleteIfExists(file);
            switch (this) {
                case BROKEN_LINK -> Files.createSymbolicLink(file, Path.of("missing"));
                // A loop of links cannot be opened by root either, who ignores permissions.
                case UNREADABLE -> Files.createSymbolicLink(file, file.getFileName());
                case DIRECTORY -> Files.createDirectory(file);
                case CONFLICT -> Files.writeString(file, "<<<<<<< a\n=======\n>>>>>>> b\n");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "core, 'core.cfg: typo is an unknown key'",
        "security, 'security.cfg: typo is an unknown key'",
        "store, 'store.cfg: typo is an unknown key'",
        "securty, 'securty.cfg: unknown configuration file'"
    })
    void exitsAtStartup(String component, String error) throws Exception {
        try (var router = RouterProcess.in(folder)) {
            Files.writeString(router.etc("io.patchbay." + component + ".cfg"), "typo = 1");

            assertThatThrownBy(router::start)
                    .hasMessageContaining("exited with code 1\n")
                    .hasMessageFindingMatch("failed to start: [^\n]*" + error);
        }
    }

    @ParameterizedTest
    @EnumSource
    void runningRouterAndCheckRejectEveryDamagedFile(Damage damage) throws Exception {
        try (var router = RouterProcess.in(folder).start()) {
            var names = new TreeSet<>(List.of(router.etc("").toFile().list()));
            names.addAll(List.of("apis.json", "bridges.json", "com.example.plugin.cfg"));
            int port = router.port("rawsocket-default");
            // The settings name the documents, so the check reaches those only while they are
            // valid.
            for (boolean isDocument : List.of(true, false)) {
                List<String> damaged =
                        names.stream()
                                .filter(name -> name.endsWith(".json") == isDocument)
                                .toList();
                for (String name : damaged) {
                    damage.applyTo(router.etc(name));
                }

                assertThat(Cli.of(router.base()).expect(1, "config check").out()).contains(damaged);
            }

            eventually()
                    .untilAsserted(
                            () ->
                                    assertThat(router.problems("config_rejected"))
                                            .containsOnlyKeys(names));
            assertThat(router.get("/ready").statusCode()).isEqualTo(204);
            Client.overRawSocket(port, Format.JSON).close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "io.patchbay.cluster.cfg, BROKEN_LINK",
        "io.patchbay.cluster.cfg, CONFLICT",
        "com.example.plugin.cfg, DIRECTORY",
        "patchbay.properties, BROKEN_LINK",
        "logging.properties, BROKEN_LINK",
        "features.properties, BROKEN_LINK",
        "logback.xml, BROKEN_LINK",
        "realms.json, BROKEN_LINK"
    })
    void damagedFileFailsTheStart(String name, Damage damage) throws Exception {
        try (var router = RouterProcess.in(folder)) {
            damage.applyTo(router.etc(name));

            assertThatThrownBy(router::start)
                    .hasMessageContaining("exited with code 1\n")
                    .hasMessageFindingMatch("failed to start: [^\n]*" + name);
        }
    }

    /**
     * A listener in a rejected or ignored file must not open, although the file itself is valid.
     */
    private static void assertAppliesOnlyAcceptedFiles(RouterProcess router) throws Exception {
        String anyPort = "host = 127.0.0.1\nport = 0\n";
        Path rival = Files.createDirectory(router.etc("io.patchbay.transport.rawsocket~twice.cfg"));
        Files.writeString(router.etc("io.patchbay.transport.rawsocket-twice.cfg"), anyPort);
        Files.writeString(
                router.base().resolve("deploy/io.patchbay.transport.rawsocket-misplaced.cfg"),
                anyPort);
        router.awaitLog("WARN", "rawsocket-misplaced.cfg is ignored");
        Files.writeString(router.etc("io.patchbay.transport.rawsocket-valid.cfg"), anyPort);
        router.awaitLog("rawsocket-valid listens on");
        assertThat(router.log()).doesNotContain("twice listens on", "misplaced listens on");

        Files.delete(rival);

        router.awaitLog("rawsocket-twice listens on");
    }

    @Test
    void reportsRejectedFilesUntilCorrected() throws Exception {
        try (var router = RouterProcess.in(folder).start()) {
            Path core = router.etc("io.patchbay.core.cfg");
            Files.writeString(router.etc("io.patchbay.gateway.rest.cfg"), "forward.host = a\n");
            router.awaitLog("forward.host is an unknown key", "keeping the previous configuration");
            Files.writeString(core, "request.ids = strict\nrequest.ids = loose\n");
            router.awaitLog("is set more than once", "the file is not applied");

            eventually().until(() -> router.problems("config_rejected").size() == 2);
            assertThat(router.problems("config_rejected"))
                    .containsOnlyKeys("io.patchbay.core.cfg", "io.patchbay.gateway.rest.cfg");
            assertThat(router.metric("patchbay_problems")).isEqualTo(2);
            assertThat(router.get("/ready").statusCode()).isEqualTo(204);
            assertThat(router.script("status").start().getInputStream())
                    .asString(StandardCharsets.UTF_8)
                    .containsPattern("error +config_rejected .*core.cfg.*is set more than once");

            assertThat(router.script("doctor").start().getInputStream())
                    .asString(StandardCharsets.UTF_8)
                    .containsOnlyOnce("is set more than once")
                    .containsOnlyOnce("forward.host is an unknown key");

            Files.writeString(core, "");
            eventually().until(() -> router.problems("config_rejected").size() == 1);

            assertReportsFilesThatNoComponentRejects(router);
            assertUnreadyWhileNewListenerIsInvalid(router);
            assertAppliesOnlyAcceptedFiles(router);
        }
    }

    private static void assertReportsFilesThatNoComponentRejects(RouterProcess router)
            throws Exception {
        Map<String, String> before = router.problems("config_rejected");
        Map<String, String> files =
                Map.of(
                        "io.patchbay.securty.cfg",
                        "",
                        "io.patchbay.http.ping.cfg",
                        "listener = nope",
                        "logging.properties",
                        "level = LOUD");
        for (var file : files.entrySet()) {
            Files.writeString(router.etc(file.getKey()), file.getValue());
        }

        eventually()
                .untilAsserted(
                        () ->
                                assertThat(router.problems("config_rejected").keySet())
                                        .containsAll(files.keySet()));

        for (String name : files.keySet()) {
            Files.delete(router.etc(name));
        }
        eventually().until(() -> router.problems("config_rejected").equals(before));
    }

    private static void assertUnreadyWhileNewListenerIsInvalid(RouterProcess router)
            throws Exception {
        Path listener = router.etc("io.patchbay.transport.rawsocket-extra.cfg");
        Files.writeString(listener, "host = 127.0.0.1\nport = seventy\n");
        router.awaitLog("ERROR", "rawsocket-extra.cfg", "port", "seventy", "expected");
        eventually().until(() -> router.get("/ready").body().contains("seventy"));

        Files.writeString(listener, "host = 127.0.0.1\nport = 0\n");

        router.awaitLog("rawsocket-extra listens on");
        eventually().until(() -> router.get("/ready").statusCode() == 204);
    }
}
