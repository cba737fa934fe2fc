package io.patchbay.bridge.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.net.outbound.FileSecretProvider;
import io.patchbay.support.spec.SecretReferences;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class LinkSecretResolverTest {
    @TempDir Path directory;

    private LinkSecretResolver resolver() {
        var secrets = new SecretReferences();
        secrets.add(new FileSecretProvider(directory), Map.of());
        return new LinkSecretResolver(secrets::resolve);
    }

    @Test
    void resolvesNestedReferences() throws IOException {
        Files.writeString(directory.resolve("erp"), "s3cret\n");
        Files.writeString(directory.resolve("host"), "example.com");

        assertThat(
                        resolver()
                                .apply(
                                        Map.of(
                                                "url",
                                                "https://$[secret:host]/hooks",
                                                "tls",
                                                Map.of("password", "$[secret:erp]"))))
                .isEqualTo(
                        Map.of(
                                "url",
                                "https://example.com/hooks",
                                "tls",
                                Map.of("password", "s3cret")));
    }

    @Test
    void identifiesSettingWithMissingSecret() {
        for (String name : List.of("$[secret:none]", "$[secret:../none]", "$[env:NO_SUCH_NAME]")) {
            assertThatThrownBy(() -> resolver().apply(Map.of("tls", Map.of("password", name))))
                    .hasMessage("the secret referenced by 'password' was not found: " + name);
        }
    }
}
