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
                new RetainedEvent(TOPIC, time, time, Dict.EMPTY, Payload.EMPTY, filter, 0, true, 1);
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
    void fullTopicKeepsTheNewestFilteredEvents() {
        LongStream.rangeClosed(2, 17).forEach(this::retainFiltered);

        retainFiltered(1);
        assertRetained(LongStream.rangeClosed(2, 17));

        retainFiltered(18);
        assertRetained(LongStream.rangeClosed(3, 18));
    }
}
