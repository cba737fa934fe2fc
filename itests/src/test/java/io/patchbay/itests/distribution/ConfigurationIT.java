package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Tests that an invalid configuration fails closed. */
class ConfigurationIT {
    @TempDir private Path folder;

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

    @Test
    void reportsRejectedFilesUntilCorrected() throws Exception {
        try (var router = RouterProcess.in(folder).start()) {
            Path core = router.etc("io.patchbay.core.cfg");
            Files.writeString(router.etc("io.patchbay.gateway.rest.cfg"), "forward.host = a\n");
            router.awaitLog("forward.host is an unknown key", "keeping the previous configuration");
            Files.writeString(core, "request.ids = strict\nrequest.ids = loose\n");
            router.awaitLog("is set more than once", "keeping the previous configuration");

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
