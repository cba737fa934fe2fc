package io.patchbay.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.ManualLoop;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

class TimerWheelTest {
    private final ManualLoop loop = new ManualLoop();
    private final TimerWheel wheel = new TimerWheel(loop);
    private final List<Entry> expired = new ArrayList<>();

    private final class Entry extends TimerWheel.Deadline {
        final long due;
        long firedAt = -1;
        Runnable onExpire = () -> {};

        Entry(long millis) {
            due = now() + millis;
            wheel.schedule(this, millis);
        }

        @Override
        protected void expire() {
            firedAt = now();
            expired.add(this);
            onExpire.run();
        }
    }

    private long now() {
        return Duration.ofNanos(loop.nanoTime()).toMillis();
    }

    private void advance(long millis) {
        loop.advance(Duration.ofMillis(millis));
    }

    @Property(tries = 200, seed = "1")
    void firesWithinOneTickUnlessCanceled(
            @ForAll @Size(max = 60) List<@IntRange(max = 30_000) Integer> steps) {
        var scheduled = new ArrayList<Entry>();
        var cancelled = new ArrayList<Entry>();
        for (int step : steps) {
            switch (step % 3) {
                case 0 -> scheduled.add(new Entry(step));
                case 1 -> advance(step / 10);
                default -> {
                    if (!scheduled.isEmpty()) {
                        Entry entry = scheduled.remove(step % scheduled.size());
                        wheel.cancel(entry);
                        if (entry.firedAt < 0) {
                            cancelled.add(entry);
                        } else {
                            scheduled.add(entry);
                        }
                    }
                }
            }
        }
        advance(40_000);

        assertThat(scheduled)
                .allMatch(entry -> entry.firedAt >= entry.due && entry.firedAt < entry.due + 20);
        assertThat(cancelled).allMatch(entry -> entry.firedAt < 0);
        assertThat(wheel.size()).isZero();
        assertThat(loop.pendingTimers()).isZero();
        expired.clear();
    }

    @Test
    void allowsCancelingAnotherDeadlineOfSameTick() {
        Entry first = new Entry(50);
        Entry second = new Entry(50);
        first.onExpire = () -> wheel.cancel(second);

        advance(100);

        assertThat(expired).containsExactly(first);
        assertThat(wheel.size()).isZero();
    }

    @Test
    void allowsReschedulingFromCallback() {
        Entry again = new Entry(50);
        again.onExpire =
                () -> {
                    if (expired.size() < 5) {
                        wheel.schedule(again, 50);
                    }
                };

        advance(1000);

        assertThat(expired).hasSize(5);
    }

    @Test
    void wakesEarlierForNewEarliestDeadline() {
        new Entry(1_000_000);
        Entry soon = new Entry(30);

        advance(40);

        assertThat(expired).containsExactly(soon);
        wheel.cancel(soon);
    }

    @Test
    void catchesUpAfterLongDelay() {
        Entry soon = new Entry(10);
        Entry later = new Entry(100_000);
        Entry never = new Entry(300_000);

        advance(200_000);

        assertThat(expired).containsExactly(soon, later);
        assertThat(wheel.size()).isOne();
        wheel.cancel(never);
    }

    @Test
    void stopsWakingLoopWhenEmpty() {
        wheel.cancel(new Entry(1000));
        advance(10_000);

        assertThat(wheel.isWakeUpScheduled()).isFalse();
        assertThat(loop.pendingTimers()).isZero();
    }

    @Test
    void usesOneLoopTimerForManyDeadlines() {
        for (int i = 0; i < 1000; i++) {
            wheel.cancel(new Entry(1000));
        }

        assertThat(loop.pendingTimers()).isOne();
    }
}
