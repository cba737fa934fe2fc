package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;

/** Tests that an invalid configuration fails closed. */
class ConfigurationIT {
    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({
        "core, 'core.cfg: typo is an unknown key'",
        "security, 'security.cfg: typo is an unknown key'",
        "securty, 'securty.cfg: unknown configuration file'"
    })
    void exitsAtStartup(String component, String error) throws Exception {
        try (var router = RouterProcess.in(folder)) {
            Files.writeString(router.etc("io.patchbay." + component + ".cfg"), "typo = 1");
            Path output = folder.resolve("console.txt");

            Process process = router.script("run").redirectOutput(output.toFile()).start();
            try {
                eventually().until(() -> !process.isAlive());
            } finally {
                process.destroyForcibly();
            }

            assertThat(process.exitValue()).isEqualTo(1);
            assertThat(output).content().containsPattern("failed to start: .*" + error);
        }
    }

    @Test
    void becomesReadyWhenCorrectedAndKeepsLastValidConfiguration() throws Exception {
        try (var router = RouterProcess.in(folder)) {
            Path listener = router.etc("io.patchbay.http-public.cfg");
            String valid = Files.readString(listener);
            Files.writeString(listener, valid + "\ntls.certficate.file = a.pem\n");
            router.startExpectingNotReady();
            router.awaitLog("is not ready: ", "the closest valid key is \"tls.certificate.file\"");

            Files.writeString(listener, valid + "\nbody.limit.bytes = 2MiB\n");
            router.awaitLog(" ready in ");

            Files.writeString(router.etc("io.patchbay.gateway.rest.cfg"), "forward.host = a\n");
            router.awaitLog("forward.host is an unknown key", "keeping the previous configuration");
            Files.writeString(
                    router.etc("io.patchbay.core.cfg"),
                    "request.ids = strict\nrequest.ids = loose\n");
            router.awaitLog("is set more than once", "keeping the previous configuration");
        }
    }
}
