package io.patchbay.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.relay.spec.CryptosignKeySpec;
import io.patchbay.relay.spec.RelayRoute;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.relay.spec.RelaySpecReader;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Tests parsing of the {@code relay.*} keys. */
class RelayConfigParserTest {
    private static final String KEY = "ab".repeat(32);

    @ParameterizedTest
    @CsvSource({
        "a.ping.enabled, on",
        "a.reconnect.backoff_min, 2s",
        "a.realm.r.topic.t, com.a exact out retain",
        "a.realm.r.topic.t.direction, in"
    })
    void rejectsAmbiguousOrSurplusValues(String key, String value) {
        Map<String, Object> properties =
                Map.of("a.ping", "off", "a.reconnect.backoff.min", "1s", key, value);

        assertThatThrownBy(() -> RelayConfigParser.parse(properties))
                .isInstanceOf(ConfigException.class);
    }

    @Test
    void parsesBondyKeys() {
        Map<String, Object> properties =
                Map.of(
                        "core", "on",
                        "core.endpoint", "core.example.com:18092",
                        "core.reconnect.backoff.min", "2s",
                        "core.ping", "off",
                        "core.realm.shop.uri", "com.example.shop",
                        "core.realm.shop.authid", "edge",
                        "core.realm.shop.cryptosign.pubkey", KEY,
                        "core.realm.shop.cryptosign.privkey_env_var", "EDGE_KEY",
                        "core.realm.shop.procedure.p1", "com.example. prefix both");

        Map<String, Object> relays = RelayConfigParser.parse(properties);

        assertThat(relays).hasSize(1);
        RelaySpec spec =
                new RelaySpecReader(Path.of("")).read(ConfigReader.of(relays).get("core").asMap());
        assertThat(spec.name()).isEqualTo("core");
        assertThat(spec.isEnabled()).isTrue();
        assertThat(spec.connectOptions()).hasToString("core.example.com:18092");
        assertThat(spec.connectOptions().pingInterval()).isZero();
        assertThat(spec.reconnect().backoffMin()).isEqualTo(Duration.ofSeconds(2));
        assertThat(spec.realms().getFirst().cryptosign())
                .contains(
                        new CryptosignKeySpec(
                                KEY, Optional.of("EDGE_KEY"), Optional.empty(), Optional.empty()));
        assertThat(spec.realms().getFirst().procedures())
                .containsExactly(
                        new RelayRoute.Procedure(
                                Uri.of("com.example."),
                                Optional.of(MatchPolicy.PREFIX),
                                RelayRoute.Direction.BOTH,
                                RelayRoute.Mode.DYNAMIC));
    }
}
