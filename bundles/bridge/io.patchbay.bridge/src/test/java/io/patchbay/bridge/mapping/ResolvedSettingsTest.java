package io.patchbay.bridge.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.config.ConfigException;
import io.patchbay.bridge.config.LinkSecretResolver;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

class ResolvedSettingsTest {
    private Optional<String> secret = Optional.of("old");
    private final ResolvedSettings settings =
            new ResolvedSettings(
                    Map.of("password", "$[secret:a]"), new LinkSecretResolver(text -> secret));

    @Test
    void keepsValidSecretUntilThereIsAnotherOne() {
        settings.get();
        assertThat(settings.reload(changed -> {})).isFalse();

        secret = Optional.empty();
        assertThat(settings.reload(changed -> {})).isFalse();
        assertThat(settings.error()).get().asString().contains("was not found");

        secret = Optional.of("new");
        assertThat(settings.reload(ResolvedSettingsTest::reject)).isFalse();
        assertThat(settings.error()).get().asString().contains("invalid key file");
        assertThat(settings.get()).containsEntry("password", "old");

        // The rejection may have been caused by a file that has been corrected since.
        assertThat(IntStream.range(0, 20).filter(i -> settings.reload(changed -> {}))).hasSize(1);
        assertThat(settings.get()).containsEntry("password", "new");
        assertThat(settings.error()).isEmpty();
    }

    private static void reject(Map<String, Object> changed) {
        throw new ConfigException("invalid key file");
    }
}
