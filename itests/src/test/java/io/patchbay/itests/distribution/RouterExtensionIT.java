package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.itests.client.PluginJar;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests how the SDK's extension reports faulty files. {@link SdkIT} uses working ones. */
@Tag("extended")
class RouterExtensionIT {
    @TempDir private Path folder;

    @Test
    void startFailsWithReasonWhenRealmFileIsInvalid() throws IOException {
        Path realms =
                Files.writeString(
                        folder.resolve("shop.json"), "[{\"uri\": \"shop\", \"users\": 1}]");
        try (var router = new RouterProcess()) {
            assertThatThrownBy(router.withRealms(realms)::start)
                    .hasMessageStartingWith("The router exited with code 1")
                    .hasMessageFindingMatch("failed to start: [^\n]*realms.json[^\n]*users");
        }
    }

    @Test
    void startFailsWithReasonWhenPluginIsNoJar() throws IOException {
        try (var router = new RouterProcess()) {
            router.withPlugin(Files.writeString(folder.resolve("text.jar"), "text"));

            assertThatThrownBy(router::start)
                    .hasMessageFindingMatch("^Plug-in deploy/text.jar is rejected: [^\n]*corrupt");
        }
    }

    @Test
    void startFailsWithReasonWhenPluginDoesNotResolve() throws IOException {
        try (var router = new RouterProcess()) {
            Path connector = router.shipped("io.patchbay.bridge.mqtt");
            byte[] jar = PluginJar.withHeader(connector, "Import-Package", "com.acme.absent");
            router.withPlugin(Files.write(folder.resolve("faulty.jar"), jar));

            assertThatThrownBy(router::start)
                    .hasMessageFindingMatch("deploy/faulty.jar is rejected: [^\n]*com.acme.absent")
                    .hasMessageContaining("listens on");
        }
    }
}
