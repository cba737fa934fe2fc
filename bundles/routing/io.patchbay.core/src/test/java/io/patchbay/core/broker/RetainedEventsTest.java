package io.patchbay.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.realm.RetentionLimits;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.LongStream;

/** Tests events that arrive from other nodes after newer events were retained. */
class RetainedEventsTest {
    private static final Uri TOPIC = Uri.of("com.example.state");

    private final RetainedEvents events =
            new RetainedEvents(
                    new NodeMemory(1L << 40).realm(Uri.of("realm1")).openStorage("test"));

    private void retain(long time, SubscriberFilter filter) {
        var event =
                new RetainedEvent(
                        TOPIC,
                        time,
                        time,
                        Dict.EMPTY,
                        Payload.EMPTY,
                        filter,
                        0,
                        RetainMode.INDEFINITE,
                        1,
                        0);
        assertThat(events.retain(event, RetentionLimits.DEFAULT)).isTrue();
    }

    /** Retains an event whose filter differs from that of all other events. */
    private void retainFiltered(long time) {
        retain(time, SubscriberFilter.of(Dict.of("eligible_authid", List.of("user" + time))));
    }

    private void assertRetained(LongStream times) {
        List<Long> expected = times.boxed().toList().reversed();
        assertThat(events.all(TOPIC)).map(RetainedEvent::publishedMicros).isEqualTo(expected);
        assertThat(events.count()).isEqualTo(expected.size());
    }

    @Test
    void lateUnfilteredEventRemovesOnlyOlderEvents() {
        retainFiltered(1);
        LongStream.rangeClosed(3, 17).forEach(this::retainFiltered);

        retain(2, SubscriberFilter.ALL);

        assertRetained(LongStream.rangeClosed(2, 17));
    }

    @Test
    void lateUnfilteredEventDoesNotCountAsFiltered() {
        LongStream.rangeClosed(2, 17).forEach(this::retainFiltered);

        retain(1, SubscriberFilter.ALL);

        assertRetained(LongStream.rangeClosed(1, 17));
    }

    @Test
    void findsTopicsByPrefixUntilTheyAreRemoved() {
        List<String> topics = List.of("a", "a.b", "a\uffff", "a\uffffb", "b", "\uffff");
        topics.forEach(topic -> events.retain(event(topic, 1), RetentionLimits.DEFAULT));

        for (String prefix : List.of("", "a", "a.", "a\uffff", "\uffff", "c")) {
            assertThat(events.topicsStartingWith(prefix))
                    .toIterable()
                    .map(Uri::toString)
                    .isEqualTo(topics.stream().filter(topic -> topic.startsWith(prefix)).toList());
        }
        topics.forEach(topic -> events.remove(Uri.of(topic)));
        assertThat(events.topicsStartingWith("")).isExhausted();
    }

    private static RetainedEvent event(String topic, long time) {
        return new RetainedEvent(
                Uri.of(topic),
                time,
                time,
                Dict.EMPTY,
                Payload.EMPTY,
                SubscriberFilter.ALL,
                0,
                RetainMode.INDEFINITE,
                1,
                0);
    }

    @Test
    void keepsOnlyTheNewestTombstones() {
        var limits = new RetentionLimits(2, 1000, 1000);

        for (int i = 1; i <= 5; i++) {
            events.retain(event("topic" + i, i).toTombstone(), limits);
        }

        assertThat(events.topics())
                .toIterable()
                .containsExactlyInAnyOrder(Uri.of("topic4"), Uri.of("topic5"));
        assertThat(events.count()).isZero();
    }

    private static RetainedEvent tombstone(long time, int filterBytes) {
        var filter =
                SubscriberFilter.of(Dict.of("eligible_authid", List.of("x".repeat(filterBytes))));
        return new RetainedEvent(
                        Uri.of("topic" + time),
                        time,
                        time,
                        Dict.EMPTY,
                        Payload.EMPTY,
                        filter,
                        0,
                        RetainMode.CLEAR,
                        1,
                        0)
                .toTombstone();
    }

    @Test
    void appliesByteLimitsToFiltersOfTombstones() {
        var limits = new RetentionLimits(100, 5000, 3000);

        for (int i = 1; i <= 5; i++) {
            events.retain(tombstone(i, 2000), limits);
        }
        events.retain(tombstone(6, 3000), limits);

        assertThat(events.topics())
                .toIterable()
                .containsExactlyInAnyOrder(Uri.of("topic4"), Uri.of("topic5"));
    }

    @Test
    void eventWinsAgainstItsOwnTombstoneInAnyOrder() {
        RetainedEvent event = event(TOPIC.toString(), 1);

        for (RetainedEvent entry : List.of(event.toTombstone(), event, event.toTombstone())) {
            events.retain(entry, RetentionLimits.DEFAULT);
        }

        assertThat(events.all(TOPIC)).containsExactly(event);
    }

    @Test
    void fullTopicKeepsTheNewestFilteredEvents() {
        LongStream.rangeClosed(2, 17).forEach(this::retainFiltered);

        retainFiltered(1);
        assertRetained(LongStream.rangeClosed(2, 17));

        retainFiltered(18);
        assertRetained(LongStream.rangeClosed(3, 18));
    }
}
