package io.patchbay.relay.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

class RelaySpecReaderTest {
    private static final String VALID_SPEC =
            """
            {"name": "core", "endpoint": "[::1]:18085", "transport": "tls", "max_frame_size": 5000,
             "tls_opts": {"versions": "1.2, 1.3"}, "timeout": 3000, "parallelism": 4,
             "realms": [{"uri": "com.acme", "topics": [{"uri": "com.acme..on", "match": "wildcard"}]}]}
            """;

    private static RelaySpec read(String text) {
        try {
            var json = new LinkedHashMap<String, Object>();
            ((Map<?, ?>) Json.read(text.getBytes(StandardCharsets.UTF_8)))
                    .forEach((key, value) -> json.put(key.toString(), value));
            return new RelaySpecReader(Path.of("/base")).read(json);
        } catch (InvalidJsonException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void appliesDefaultsForOmittedOptions() {
        RelaySpec spec = read(VALID_SPEC);

        assertThat(spec.isEnabled()).isFalse();
        assertThat(spec.connectOptions().host()).isEqualTo("::1");
        assertThat(spec.connectOptions().timeout()).hasMillis(3000);
        assertThat(spec.connectOptions().messageLimitBytes()).isEqualTo(8192);
        assertThat(spec.connectOptions().tls().orElseThrow().verifyPeer()).isTrue();
        assertThat(spec.connectOptions().tls().orElseThrow().versions())
                .containsExactly("TLSv1.2", "TLSv1.3");
        RelayRoute route = spec.realms().getFirst().topics().getFirst();
        assertThat(route.direction()).isEqualTo(RelayRoute.Direction.OUT);
        assertThat(route.isStatic()).isTrue();
    }

    @Test
    void viewShowsDefaultsAndDescribesTheSameRelay() {
        RelaySpec spec = read(VALID_SPEC);

        RelaySpec sentBack = new RelaySpecReader(Path.of("/base")).read(spec.view());

        assertThat(spec.view()).containsEntry("enabled", false).containsKeys("ping", "reconnect");
        assertThat(sentBack.connectOptions()).isEqualTo(spec.connectOptions());
        assertThat(sentBack.reconnect()).isEqualTo(spec.reconnect());
        assertThat(sentBack.realms()).isEqualTo(spec.realms());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "\"name\": \"core\" | \"name\": \"a b\" | /name",
                "[::1]:18085 | somewhere | /endpoint is \"somewhere\", expected host:port",
                "\"tls\" | \"quic\" | /transport is \"quic\", expected one of tcp, tls",
                "\"tls\" | \"tcp\", \"tls_ca_file\": \"a\" | expected tls, because",
                "\"tls\" | \"tls\", \"proxy\": \"a\" | /proxy is invalid",
                "1.2, 1.3 | 1.0 | 'tls_opts/versions'",
                "\"wildcard\" | \"regex\" | '/realms/0/topics/0/match'",
                "com.acme..on | wamp.session. | expected a non-reserved URI or pattern",
                "\"topics\" | \"topix\" | 'topix'",
                "\"parallelism\" | \"paralelism\" | 'paralelism'",
                "\"uri\": \"com.acme\" | \"uri\": \"com.acme\", \"authid\": \"joe\" | 'cryptosign'"
            })
    void identifiesInvalidOption(String original, String replacement, String expectedMessage) {
        assertThatThrownBy(() -> read(VALID_SPEC.replace(original, replacement)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(expectedMessage);
    }

    @Test
    void acceptsPrivateKeyFollowedByItsPublicKey() throws Exception {
        String seed = "01".repeat(32);
        String pubkey = "ab".repeat(32);
        Optional<String> none = Optional.empty();

        var spec = new CryptosignKeySpec(pubkey, none, none, Optional.of(seed + pubkey));

        assertThat(spec.loadKey(Path.of(""))).isEqualTo(seed);
        assertThatThrownBy(
                        () -> new CryptosignKeySpec(pubkey, none, none, Optional.of(seed + seed)))
                .hasMessageContaining("public key");
    }

    @Test
    void omitsInvalidPrivateKeyFromErrorMessage() {
        String credentials =
                "\"authid\": \"joe\", \"cryptosign\": {\"pubkey\": \"%s\", \"privkey\": \"s3cret\"}"
                        .formatted("ab".repeat(32));

        assertThatThrownBy(
                        () -> read(VALID_SPEC.replace("\"topics\"", credentials + ", \"topics\"")))
                .hasMessageContaining("privkey")
                .hasMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @CsvSource({
        "com.acme.,  PREFIX,   com.acme.x,   EXACT,    true",
        "com.acme.,  PREFIX,   com.acme.x.,  PREFIX,   true",
        "com.acme.,  PREFIX,   com.acme..x,  WILDCARD, true",
        "com.acme.,  PREFIX,   com.,         PREFIX,   false",
        "com.acme.x, EXACT,    com.acme.x,   EXACT,    true",
        "com.acme.x, EXACT,    com.acme.x,   PREFIX,   false",
        "com..x,     WILDCARD, com.acme.x,   EXACT,    true",
        "com..x,     WILDCARD, com.acme.,    PREFIX,   false",
        "com.a.x,    WILDCARD, com..x,       WILDCARD, false",
    })
    void routeCoversOnlySubsetPatterns(
            String route, MatchPolicy match, String pattern, MatchPolicy policy, boolean covers) {
        var tested =
                new RelayRoute.Procedure(
                        Uri.of(route),
                        Optional.of(match),
                        RelayRoute.Direction.BOTH,
                        RelayRoute.Mode.DYNAMIC);

        assertThat(tested.covers(Uri.of(pattern), policy)).isEqualTo(covers);
    }

    @Test
    void viewHasTheKeysOfBondysResult() {
        Map<String, Object> view = read(VALID_SPEC).view();

        assertThat(view)
                .containsEntry("type", "bridge_relay")
                .containsEntry("parallelism", 4)
                .containsKeys(
                        "version",
                        "restart",
                        "network_timeout",
                        "idle_timeout",
                        "hibernate",
                        "socket_opts")
                .containsEntry("tls_opts", Map.of("versions", "1.2, 1.3", "verify", "verify_peer"));
        assertThat(view.get("realms")).asString().contains("match=wildcard", "direction=out");
    }
}
