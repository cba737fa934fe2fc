package io.patchbay.bridge.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.wamp.MatchPolicy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;

class BridgeSpecFileTest {
    private static BridgeSpecFile read(String json) throws InvalidJsonException {
        return BridgeSpecFile.read(json.replace('\'', '"').getBytes(UTF_8));
    }

    @Test
    void parsesMappingsWithDefaults() throws InvalidJsonException {
        BridgeSpecFile file =
                read(
                        """
                        {'id': 'com.example/main',
                         'meta': {'owner': 'joe'},
                         'mappings': [{
                           'link': 'kafka',
                           'meta': {},
                           'match': {'realm': 'com.example', 'topic': 'com.example.',
                             'options': {'match': 'prefix'}},
                           'action': {'type': 'produce_sync', 'topic': 'x', 'key': 'y',
                             'value': '{{event}}',
                             'options': {'client_id': 'default', 'partition': null}}}]}
                        """);

        MappingSpec mapping = file.mappings().getFirst();
        assertThat(mapping.name()).isEqualTo("com.example_main-1");
        assertThat(mapping.link()).isEqualTo("kafka");
        assertThat(mapping.match())
                .isEqualTo(
                        new MappingSpec.Match(
                                "com.example", "com.example.", MatchPolicy.PREFIX, false));
        assertThat(mapping.delivery().isAtLeastOnce()).isTrue();
        assertThat(mapping.delivery().maxAge()).isEqualTo(Duration.ZERO);
        assertThat(file.links()).isEmpty();
    }

    @Test
    void parsesLinksWithSettings() throws InvalidJsonException {
        BridgeSpecFile file =
                read("{'links': [{'name': 'erp', 'connector': 'http', 'url': 'http://x'}]}");

        assertThat(file.links())
                .isEqualTo(
                        List.of(
                                new LinkSpec(
                                        "erp",
                                        "http",
                                        Map.of("url", "http://x"),
                                        UnknownKeyPolicy.REJECT)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'subscriptions': []}|/subscriptions is an unknown key",
                "{'mappings': [{'bridge': 'x', 'from': {}}]}|/mappings/0/bridge is an unknown key",
                "{'links': [{'name': 'a'}, {'name': 'a'}]}|/links/1/name is \"a\", expected a unique",
                "{'mappings': [{'link': 'x'}]}|/mappings/0/match is missing",
                "{'mappings': [{'name': 'a/b', 'link': 'x', 'from': {}}]}|name is \"a/b\"",
                "{'mappings': [{'queue': {'when_full': 'x'}}]}|/queue/when_full is \"x\"",
                "{'mappings': [{'match': {'options': {'mach': 'prefix'}}}]}|/options/mach is",
                "{'mappings': [{'link': 'x', 'from': {}, 'shrads': 2}]}|key is \"shards\"",
                "{'mappings': [{'link': 'x', 'from': {}, 'queue': {'max_age': 3600}}]}|max_age is 3600, expected a duration",
                "{'mappings': [{'link': 'x', 'from': {}, 'retry': {'min': '2s', 'max': '1s'}}]}|expected at most 'max'",
                "{'mappings': [|line 1, column"
            })
    void identifiesInvalidField(String json, String expectedMessage) {
        assertThatThrownBy(() -> read(json))
                .isInstanceOfAny(ConfigException.class, InvalidJsonException.class)
                .hasMessageContaining(expectedMessage);
    }

    @Test
    void loadsStoredDurationWithoutUnit() {
        var stored =
                ConfigReader.of(
                        Map.of(
                                "name",
                                "a",
                                "link",
                                "x",
                                "from",
                                Map.of(),
                                "queue",
                                Map.of("max_age", 3600)));

        assertThat(MappingSpec.read(stored, UnknownKeyPolicy.WARN).queue().maxAge())
                .isEqualTo(Duration.ofMillis(3600));
    }
}
