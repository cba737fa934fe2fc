package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.itests.client.PluginJar;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests that the SDK's extension notices a faulty plug-in. {@link SdkIT} uses working ones. */
class TestRouterIT {
    @Test
    void startFailsWithReasonWhenPluginDoesNotResolve(@TempDir Path folder) throws IOException {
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
