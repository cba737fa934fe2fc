package io.patchbay.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigReader;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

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

    @ParameterizedTest
    @CsvSource({
        "a/# a/+/t, a/#",
        "a/+/t a/#, a/#",
        "a a/#, a/#",
        "a/b a/b, a/b",
        "a/+/# a/#, a/#",
        "a/+/t a/b/+ a/+/+, a/+/+",
        "a/b # $SYS/x, # $SYS/x",
        "a/+ a/+/+ b/# a, a/+ a/+/+ b/# a"
    })
    void omitsFilterThatAnotherCovers(String listed, String subscribed) {
        assertThat(options(listed).filters()).containsExactly(subscribed.split(" "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/+/t a/b/+", "a/# +/b", "a/# +"})
    void rejectsFiltersThatOverlapPartially(String listed) {
        assertThatThrownBy(() -> options(listed)).hasMessageContaining("some messages twice");
    }

    private static SourceOptions options(String filters) {
        return SourceOptions.of(ConfigReader.of(Map.of("topics", List.of(filters.split(" ")))));
    }
}
