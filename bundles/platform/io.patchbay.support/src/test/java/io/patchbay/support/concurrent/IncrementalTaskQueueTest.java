package io.patchbay.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

class IncrementalTaskQueueTest {
    private static final Uri REALM = Uri.of("busy");
    private static final Uri OTHER_REALM = Uri.of("quiet");

    private final ManualLoop loop = new ManualLoop();
    private final IncrementalTaskQueue queue = new IncrementalTaskQueue(loop);
    private final List<String> executed = new ArrayList<>();

    @Test
    void interleavesStepsWithEachOtherAndLoopTasks() {
        queue.add(REALM, task("a", 3));
        queue.add(REALM, task("b", 1));
        loop.execute(() -> executed.add("other"));

        loop.runUntilIdle();

        assertThat(executed).containsExactly("a", "other", "b", "a", "a");
    }

    @Test
    void runsTasksAddedLater() {
        queue.add(REALM, task("a", 1));
        loop.runUntilIdle();
        queue.add(
                REALM,
                () -> {
                    queue.add(REALM, task("b", 1));
                    return false;
                });
        loop.runUntilIdle();

        assertThat(executed).containsExactly("a", "b");
    }

    @Test
    void dropsFailedTaskAndContinuesOthers() {
        queue.add(
                REALM,
                () -> {
                    throw new IllegalStateException("out of order");
                });
        queue.add(REALM, task("a", 2));

        assertThatThrownBy(loop::runUntilIdle).hasMessage("out of order");
        loop.runUntilIdle();

        assertThat(executed).containsExactly("a", "a");
    }

    @Test
    void yieldsToIoWhenItsTimeSliceHasEnded() {
        var slow = new IncrementalTaskQueue(new SlowLoop(loop, executed));
        slow.add(REALM, task("a", 4));

        loop.runUntilIdle();
        assertThat(executed).hasSize(3);

        loop.advance(Duration.ZERO);
        assertThat(executed).hasSize(4);
    }

    private IncrementalTaskQueue slowQueue() {
        return new IncrementalTaskQueue(new SlowLoop(loop, executed));
    }

    private void runAllSlices() {
        for (int before = -1; executed.size() > before; loop.advance(Duration.ZERO)) {
            before = executed.size();
        }
    }

    @Test
    void sharesTimeBetweenRealmsWhateverTheirNumberOfTasks() {
        IncrementalTaskQueue slow = slowQueue();
        for (int i = 0; i < 100; i++) {
            slow.add(REALM, task("a", 1));
        }
        slow.add(OTHER_REALM, task("b", 3));

        runAllSlices();

        assertThat(executed).startsWith("a", "b", "a", "b", "a", "b").hasSize(103);
    }

    @Test
    void givesRealmWithLongStepsFewerOfThem() {
        IncrementalTaskQueue slow = slowQueue();
        BooleanSupplier steps = task("a", 2);
        slow.add(REALM, () -> executed.addAll(List.of("a", "a")) && steps.getAsBoolean());
        slow.add(OTHER_REALM, task("b", 3));

        runAllSlices();

        assertThat(String.join("", executed)).isEqualTo("aaabbbaaa");
    }

    @Test
    void runsRevocationsFirstButForAtMostHalfOfTheTime() {
        IncrementalTaskQueue slow = slowQueue();
        for (int i = 0; i < 3; i++) {
            slow.add(Uri.of("realm" + i), task("a", 1));
        }
        slow.addRevocation(REALM, task("r", 5));

        runAllSlices();

        assertThat(String.join("", executed)).isEqualTo("rarararr");
    }

    @Test
    void reportsTheTimeOfTurnsTasksAndRevocationsByRealm() {
        var nanosByRealm = new HashMap<Uri, Long>();
        var slow = new IncrementalTaskQueue(new SlowLoop(loop, executed));
        slow.setTimeListener((realm, nanos) -> nanosByRealm.merge(realm, nanos, Long::sum));
        slow.runInTurn(OTHER_REALM, () -> slow.runInTurn(REALM, () -> executed.add("nested")));
        slow.add(REALM, task("a", 3));
        slow.addRevocation(REALM, task("r", 2));
        slow.add(OTHER_REALM, task("b", 1));

        runAllSlices();

        assertThat(nanosByRealm).isEqualTo(Map.of(REALM, 10_000_000L, OTHER_REALM, 4_000_000L));
    }

    @Test
    void makesARealmWaitUntilTheNextPollAfterManyShortTurns() {
        var slow = new IncrementalTaskQueue(new SlowLoop(loop, executed));
        while (slow.mayRunNow(REALM) && executed.size() < 1_000) {
            slow.runInTurn(REALM, () -> executed.add("a"));
        }

        assertThat(executed).hasSize(25);
        assertThat(slow.mayRunNow(OTHER_REALM)).isTrue();
        loop.advance(Duration.ZERO);
        assertThat(slow.mayRunNow(REALM)).isTrue();
    }

    @Test
    void sharesTheTimeOfARealmBetweenItsTurnsAndAllItsLongTasks() {
        var slow = new IncrementalTaskQueue(new SlowLoop(loop, executed));
        for (int i = 0; i < 5; i++) {
            slow.add(REALM, task("a", 1));
        }
        for (int i = 0; i < 3; i++) {
            slow.awaitTurn(REALM, () -> executed.add("t"));
        }

        runAllSlices();

        assertThat(String.join("", executed)).isEqualTo("tatataaa");
    }

    /** An event loop on which each executed step takes two milliseconds. */
    private record SlowLoop(ManualLoop loop, List<String> steps) implements EventLoopExecutor {
        @Override
        public void execute(Runnable task) {
            loop.execute(task);
        }

        @Override
        public boolean inLoop() {
            return loop.inLoop();
        }

        @Override
        public long nanoTime() {
            return Duration.ofMillis(2L * steps.size()).toNanos();
        }

        @Override
        public Timer schedule(Runnable task, Duration delay) {
            return loop.schedule(task, delay);
        }
    }

    private BooleanSupplier task(String name, int count) {
        var remaining = new int[] {count};
        return () -> {
            executed.add(name);
            return --remaining[0] > 0;
        };
    }
}
