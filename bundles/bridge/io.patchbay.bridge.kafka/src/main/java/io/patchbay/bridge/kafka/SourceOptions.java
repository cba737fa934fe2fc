package io.patchbay.bridge.kafka;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;

import org.apache.kafka.common.internals.Topic;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** The {@code from} section of a mapping. */
record SourceOptions(
        @Setting(key = "topics") @Description("The topics to consume.") List<String> topics,
        @Setting(key = "topic_pattern")
                @Description("Instead of `topics`: a Java regular expression for the whole name.")
                Optional<String> pattern,
        @Setting(key = "group") @Description("Consumer group. If empty, `patchbay-<mapping>`.")
                Optional<String> group,
        @Setting(key = "begin", byDefault = "earliest")
                @Description(
                        "Where the mapping starts to read: `earliest`, `latest` or a time in ISO 8601.")
                String begin,
        @Setting(key = "message_bytes_max", min = "1B", max = "1GiB")
                @Description(
                        "Size limit of a decompressed record. If empty, it depends on the heap.")
                Optional<Integer> maxRecordBytes,
        @Setting(
                        key = "damaged",
                        byDefault = "dead_letter",
                        choices = {"dead_letter", "wait"})
                @Description("What happens to a corrupt or oversized record.")
                String damaged) {
    static final String TOPIC_NAME = "up to 249 letters, digits and . _ - per topic name";
    static final String TIME = "a time such as 2026-01-31T08:00:00Z";

    SourceOptions {
        require(
                pattern.stream().allMatch(SourceOptions::isPattern),
                "topic_pattern",
                "a regular expression");
        require(
                topics.isEmpty() == pattern.isPresent(),
                "topics",
                "either one or more topics, or a topic_pattern");
        require(topics.stream().allMatch(Topic::isValid), "topics", TOPIC_NAME);
        require(group.stream().noneMatch(String::isBlank), "group", "a non-empty name");
        require(
                begin.matches("(?i)earliest|latest") || parseTime(begin).isPresent(),
                "begin",
                "earliest, latest or " + TIME);
    }

    static SourceOptions of(ConfigReader options) {
        return SettingsBinder.bind(SourceOptions.class, options);
    }

    private static boolean isPattern(String text) {
        try {
            Pattern.compile(text);
            return true;
        } catch (PatternSyntaxException e) {
            return false;
        }
    }

    /** Parses an ISO 8601 time as milliseconds since the epoch, or returns empty. */
    static Optional<Long> parseTime(String text) {
        try {
            return Optional.of(Math.max(0, OffsetDateTime.parse(text).toInstant().toEpochMilli()));
        } catch (DateTimeParseException | ArithmeticException e) {
            return Optional.empty();
        }
    }

    Optional<Pattern> compiledPattern() {
        return pattern.map(Pattern::compile);
    }

    String groupOf(String mapping) {
        return group.orElse("patchbay-" + mapping);
    }
}
