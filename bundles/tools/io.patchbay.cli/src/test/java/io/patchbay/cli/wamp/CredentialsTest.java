package io.patchbay.cli.wamp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class CredentialsTest {
    private final Credentials credentials =
            new Credentials(Map.of("authmethods", List.of("api-key")), "secret");

    @Test
    void sendsSecretForEmptyChallengeOfOfferedPluginMethod() {
        assertThat(credentials.sign("api-key", Map.of())).isEqualTo("secret");
    }

    @Test
    void withholdsSecretIfUnknownMethodSendsChallengeData() {
        assertThatThrownBy(() -> credentials.sign("api-key", Map.of("nonce", "abc")))
                .hasMessage("unsupported authentication method: api-key");
    }

    @Test
    void withholdsSecretIfMethodWasNotOffered() {
        assertThatThrownBy(() -> credentials.sign("other", Map.of()))
                .hasMessageContaining("was not offered");
    }
}
