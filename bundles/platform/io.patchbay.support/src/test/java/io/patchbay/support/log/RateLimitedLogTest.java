package io.patchbay.support.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

class RateLimitedLogTest {
    private final Queue<SubstituteLoggingEvent> events = new ConcurrentLinkedQueue<>();
    private final AtomicLong now = new AtomicLong();
    private final RateLimitedLog log =
            new RateLimitedLog(
                    new EventRecordingLogger(new SubstituteLogger("test", events, false), events),
                    5,
                    300,
                    now::get);

    @Test
    void reportsOmittedLinesOfAnyLevel() {
        IntStream.range(0, 12).forEach(i -> log.atError("mapping").log("Failed {}", i));
        assertThat(events).hasSize(5);
        events.clear();

        log.atWarn("other").log("Failed");

        assertThat(events.remove().getMessage()).contains("suppressed=7");
    }

    @Test
    void repeatedFailureHidesNeitherOtherSubjectsNorOtherSources() {
        IntStream.range(0, 1000).forEach(i -> log.warn("a", "same", "Failed"));
        assertThat(events).hasSize(5);

        IntStream.range(0, 1000).forEach(i -> log.warn("a", i, "Failed"));
        assertThat(events).hasSize(30);

        IntStream.range(0, 1000).forEach(i -> log.warn(i, "same", "Failed"));
        assertThat(events).hasSize(300);
    }

    @Test
    void reportsSuppressedLinesInNextWindow() {
        IntStream.range(0, 12).forEach(i -> log.warn("a", "same", "Failed"));
        events.clear();
        now.addAndGet(Duration.ofMinutes(1).toNanos());

        log.warn("a", "same", "Failed");

        assertThat(events.remove().getMessage()).isEqualTo("suppressed=7 Failed");
    }

    @Test
    void sanitizesAndTruncatesValues() {
        log.warn("a", "b", "Failed", "user", "x\"\r\ny", "none", null, "long", "z".repeat(9000));

        assertThat(events.remove().getMessage())
                .isEqualTo("user=x???y long=" + "z".repeat(253) + "... Failed");
    }
}
