package io.patchbay.bridge.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.wamp.MatchPolicy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;

class BridgeFileTest {
    private static BridgeFile read(String json) throws InvalidSpecException {
        return BridgeFile.read(json.replace('\'', '"').getBytes(UTF_8));
    }

    @Test
    void parsesBondyFile() throws InvalidSpecException {
        BridgeFile file =
                read(
                        """
                        {'id': 'com.example/main', 'kind': 'broker_bridge', 'version': 'v1.0',
                         'meta': {'owner': 'joe'},
                         'subscriptions': [{
                           'bridge': 'bondy_kafka_bridge',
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
                        new MappingSpec.Match("com.example", "com.example.", MatchPolicy.PREFIX));
        assertThat(mapping.delivery().isAtLeastOnce()).isTrue();
        assertThat(mapping.delivery().maxAge()).isEqualTo(Duration.ZERO);
        assertThat(file.links()).isEmpty();
    }

    @Test
    void parsesLinksWithSettings() throws InvalidSpecException {
        BridgeFile file =
                read("{'links': [{'name': 'erp', 'connector': 'http', 'url': 'http://x'}]}");

        assertThat(file.links())
                .isEqualTo(List.of(new LinkSpec("erp", "http", Map.of("url", "http://x"))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'kind': 'realm'}|/kind is \"realm\", expected one of broker_bridge",
                "{'subscription': []}|unknown option /subscription",
                "{'subscriptions': [{'bridge': 'x', 'action': {}}]}|bridges-1: expected either",
                "{'subscriptions': [{'name': 'a/b', 'bridge': 'x', 'from': {}, 'action': {}}]}"
                        + "|a/b: /name is \"a/b\", expected up to 100 letters",
                "{'subscriptions': [{'bridge': 'x', 'from': {}, 'action': {}, 'queue':"
                        + " {'when_full': 'panic'}}]}|/queue/when_full is \"panic\"",
                "{'subscriptions': [{'bridge': 'x', 'from': {}, 'action': {}, 'shrads': 2}]}"
                        + "|unknown option /shrads",
                "{'subscriptions': [|line 1, column"
            })
    void identifiesInvalidField(String json, String expectedMessage) {
        assertThatThrownBy(() -> read(json))
                .isInstanceOf(InvalidSpecException.class)
                .hasMessageContaining(expectedMessage);
    }
}
