package io.patchbay.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.bridge.BridgeSettings;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.json.Json;
import io.patchbay.relay.spec.RealmSpec;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.relay.spec.RelaySpecReader;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.wamp.MatchPolicy;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Requires all parts of the configuration to read a URI with an optional {@code match} alike. */
class OmittedMatchPolicyTest {
    enum Place {
        GRANT,
        HISTORY_RULE,
        MAPPING,
        RELAY_PROCEDURE,
        RELAY_TOPIC
    }

    @TempDir private Path base;

    @ParameterizedTest
    @EnumSource
    void infersPolicyFromUri(Place place) throws IOException {
        assertThat(read(place, "orders.", Map.of())).isEqualTo(MatchPolicy.PREFIX);
        assertThat(read(place, "orders..paid", Map.of())).isEqualTo(MatchPolicy.WILDCARD);
        assertThat(read(place, "orders.paid", Map.of())).isEqualTo(MatchPolicy.EXACT);
    }

    @ParameterizedTest
    @EnumSource
    void prefersExplicitPolicy(Place place) throws IOException {
        assertThat(read(place, "orders.", Map.of("match", "wildcard")))
                .isEqualTo(MatchPolicy.WILDCARD);
    }

    @ParameterizedTest
    @EnumSource
    void rejectsPatternThatCannotMatch(Place place) {
        assertRejected(place, "orders.", Map.of("match", "exact"), "or match prefix");
        assertRejected(place, "orders..paid", Map.of("match", "prefix"), "or match wildcard");
        assertRejected(place, "orders.*", Map.of(), "with match prefix");
        assertRejected(place, "orders paid", Map.of(), "pattern");
    }

    private void assertRejected(Place place, String uri, Map<String, Object> match, String hint) {
        assertThatThrownBy(() -> read(place, uri, match))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("is \"" + uri + "\", expected", hint);
    }

    private MatchPolicy read(Place place, String uri, Map<String, Object> match)
            throws IOException {
        var pattern = new HashMap<>(match);
        pattern.put("uri", uri);
        return switch (place) {
            case GRANT -> readGrant(pattern);
            case HISTORY_RULE ->
                    RealmRecord.read(
                                    ConfigReader.of(
                                            "", Map.of("uri", "a", "history", List.of(pattern))))
                            .rules()
                            .history()
                            .getFirst()
                            .match();
            case MAPPING -> readMapping(Map.of("realm", "a", "topic", uri, "options", match));
            case RELAY_PROCEDURE ->
                    readRelay("procedures", pattern).procedures().getFirst().policy();
            case RELAY_TOPIC -> readRelay("topics", pattern).topics().getFirst().policy();
        };
    }

    private static MatchPolicy readGrant(Map<String, Object> resource) {
        var json = new HashMap<>(resource);
        json.putAll(Map.of("roles", "all", "permissions", List.of("wamp.subscribe")));
        ConfigReader grant = ConfigReader.of("", json);
        GrantRecord.validateNew(grant);
        return GrantRecord.read(grant, ConfigReader::asString).getFirst().match();
    }

    private MatchPolicy readMapping(Map<String, Object> match) throws IOException {
        Map<String, Object> mapping = Map.of("name", "a", "link", "a", "match", match);
        Files.write(
                Files.createDirectories(base.resolve("etc")).resolve("bridges.json"),
                Json.write(Map.of("mappings", List.of(mapping))));
        SettingsBinder.bind(BridgeSettings.class, Map.of(), base).check(base);
        return MappingSpec.read(mapping).match().policy();
    }

    /** Also checks that the view, which a client may send back, keeps the policy. */
    private RealmSpec readRelay(String kind, Map<String, Object> route) {
        var reader = new RelaySpecReader(base);
        Map<String, Object> realm = Map.of("uri", "a", kind, List.of(route));
        RelaySpec relay =
                reader.read(Map.of("name", "a", "endpoint", "hub:1", "realms", List.of(realm)));
        return reader.read(relay.view()).realms().getFirst();
    }
}
