package io.patchbay.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.testkit.ManualLoop;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

class IncrementalTaskQueueTest {
    private final ManualLoop loop = new ManualLoop();
    private final IncrementalTaskQueue queue = new IncrementalTaskQueue(loop);
    private final List<String> executed = new ArrayList<>();

    @Test
    void interleavesStepsWithEachOtherAndLoopTasks() {
        queue.add(task("a", 3));
        queue.add(task("b", 1));
        loop.execute(() -> executed.add("other"));

        loop.runUntilIdle();

        assertThat(executed).containsExactly("a", "other", "b", "a", "a");
    }

    @Test
    void runsTasksAddedLater() {
        queue.add(task("a", 1));
        loop.runUntilIdle();
        queue.add(
                () -> {
                    queue.add(task("b", 1));
                    return false;
                });
        loop.runUntilIdle();

        assertThat(executed).containsExactly("a", "b");
    }

    @Test
    void dropsFailedTaskAndContinuesOthers() {
        queue.add(
                () -> {
                    throw new IllegalStateException("out of order");
                });
        queue.add(task("a", 2));

        assertThatThrownBy(loop::runUntilIdle).hasMessage("out of order");
        loop.runUntilIdle();

        assertThat(executed).containsExactly("a", "a");
    }

    private BooleanSupplier task(String name, int count) {
        var remaining = new int[] {count};
        return () -> {
            executed.add(name);
            return --remaining[0] > 0;
        };
    }
}
