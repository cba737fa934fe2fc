package io.patchbay.bridge.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

class SecretFilterTest {
    private static SecretFilter filter(Map<String, Object> settings) {
        return new SecretFilter(settings, settings, Set.of("pin"));
    }

    @Test
    void removesDeclaredSensitiveAndEmbeddedSecrets() {
        SecretFilter filter =
                filter(
                        Map.of(
                                "nested", Map.of("pin", 42),
                                "sasl.jaas.config", "Login required password=\"quoted\";",
                                "url", List.of("https://joe:hunter2@host/?api_key=abc&page=7")));

        assertThat(filter.apply("42 1420 quoted joe:hunter2@host abc 7"))
                .isEqualTo("*** 1420 *** joe:***@host *** 7");
    }

    @Test
    void removesResolvedSecretsButKeepsAddressesFromTheEnvironment() {
        var filter =
                new SecretFilter(
                        Map.of("url", "$[secret:hook]", "host", "$[env:HOST]"),
                        Map.of("url", "https://hooks/T123", "host", "broker"),
                        Set.of());

        assertThat(filter.apply("https://hooks/T123 broker")).isEqualTo("*** broker");
    }

    @Test
    void omitsTruncatedValueOfInvalidSecret() {
        Map<String, Object> settings = Map.of("pin", "line\n".repeat(100));
        ConfigException invalid = ConfigReader.of("link a", settings).invalid("pin", "digits");

        assertThat(filter(settings).apply(invalid))
                .hasMessage("link a: /pin is invalid, expected digits");
    }

    @Test
    void dropsCauseThatRevealsSecret() {
        Throwable failure = new IOException("login failed", new IOException("bad pin hunter2"));

        assertThat(filter(Map.of("pin", "hunter2")).apply(failure))
                .hasMessage("login failed")
                .hasNoCause();
    }
}
