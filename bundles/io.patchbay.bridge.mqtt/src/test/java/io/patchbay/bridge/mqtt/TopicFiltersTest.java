package io.patchbay.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicFiltersTest {
    @ParameterizedTest
    @CsvSource({
        "a/b, a/b, true",
        "a/b, a/bc, false",
        "a/b, a/b/, false",
        "a/b/, a/b, false",
        "a/+, a/, true",
        "a/+, a, false",
        "a/+, a/b/c, false",
        "a/+/c, a//c, true",
        "+/+, /a, true",
        "a/#, a, true",
        "a/#, ab, false",
        "a/+/#, a/b, true",
        "'#', /, true"
    })
    void matchesTopic(String filter, String topic, boolean expected) {
        assertThat(TopicFilters.matches(filter, topic)).isEqualTo(expected);
    }
}
