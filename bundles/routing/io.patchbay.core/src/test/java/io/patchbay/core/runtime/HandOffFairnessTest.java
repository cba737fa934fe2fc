package io.patchbay.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.support.memory.NodeMemory;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Tests that the tasks that one realm hands to an event loop do not delay those of another. */
class HandOffFairnessTest {
    private static final int TASKS = 1_000;
    private static final int QUIET_TASK = -1;
    private static final HeapSized DATA = () -> 100;

    private final ManualLoop loop = new ManualLoop();
    private final List<Integer> executed = new ArrayList<>();
    private final LoopState target = new LoopState(loop);
    private final LoopState other = new LoopState(loop);
    private final List<TestSender> senders = new ArrayList<>();

    /** The ways in which work reaches an event loop. */
    enum Path {
        SAME_LOOP,
        OTHER_LOOP,
        NOT_REFUSABLE,
        ORDERED,
        WITHOUT_SENDER
    }

    @AfterEach
    void releaseMemory() {
        senders.forEach(sender -> sender.memory.close());
    }

    @ParameterizedTest
    @EnumSource
    void anotherRealmOvertakesAndTheOrderOfEachRealmStays(Path path) {
        TestSender busy = sender("busy", path == Path.SAME_LOOP ? target : other);
        for (int i = 0; i < TASKS; i++) {
            submit(path, busy, i);
        }
        submit(Path.OTHER_LOOP, sender("quiet", other), QUIET_TASK);

        runAll();

        assertThat(executed.indexOf(QUIET_TASK)).isBetween(0, TASKS / 10);
        assertThat(executed)
                .filteredOn(task -> task != QUIET_TASK)
                .isEqualTo(IntStream.range(0, TASKS).boxed().toList());
    }

    @Test
    void interruptsOneStepThatHandsOffManyTasks() {
        TestSender busy = sender("busy", target);
        target.execute(
                busy.realm(),
                () -> IntStream.range(0, TASKS).forEach(i -> submit(Path.SAME_LOOP, busy, i)));
        submit(Path.OTHER_LOOP, sender("quiet", other), QUIET_TASK);

        runAll();

        assertThat(executed.indexOf(QUIET_TASK)).isBetween(0, TASKS / 10);
        assertThat(executed).filteredOn(task -> task != QUIET_TASK).hasSize(TASKS).isSorted();
    }

    @Test
    void pausesOnlyTheSendersOfTheRealmThatWaits() {
        target.limitBacklog(100_000);
        TestSender busy = sender("busy", target);
        TestSender quiet = sender("quiet", other);
        for (int i = 0; i < TASKS; i++) {
            submit(Path.SAME_LOOP, busy, i);
        }

        submit(Path.OTHER_LOOP, quiet, QUIET_TASK);

        assertThat(busy.pauses).isPositive();
        assertThat(quiet.pauses).isZero();
        runAll();
        assertThat(busy.pauses).isZero();
    }

    @Test
    void continuesAfterAWaitingTaskHasFailed() {
        TestSender busy = sender("busy", target);
        while (target.runsInline(busy) && executed.size() < TASKS) {
            submit(Path.SAME_LOOP, busy, 0);
        }
        target.run(
                busy,
                DATA,
                () -> {
                    throw new IllegalStateException("expected");
                });
        submit(Path.SAME_LOOP, busy, 1);

        assertThatThrownBy(this::runAll).hasMessage("expected");
        runAll();

        assertThat(executed).endsWith(1);
        assertThat(target.runsInline(busy)).isTrue();
    }

    private void submit(Path path, TestSender sender, int number) {
        Runnable task =
                () -> {
                    executed.add(number);
                    loop.spend(Duration.ofMillis(1));
                };
        switch (path) {
            case SAME_LOOP, OTHER_LOOP -> assertThat(target.tryRun(sender, DATA, task)).isTrue();
            case NOT_REFUSABLE -> target.run(sender, DATA, task);
            case ORDERED -> assertThat(target.tryEnqueue(sender, DATA, 1, task)).isTrue();
            case WITHOUT_SENDER -> target.execute(sender.realm(), task);
        }
    }

    private void runAll() {
        do {
            loop.runUntilIdle();
            loop.advance(Duration.ZERO);
        } while (loop.pendingTimers() > 0);
    }

    private TestSender sender(String realm, LoopState loopState) {
        var sender = new TestSender(Uri.of(realm), loopState);
        senders.add(sender);
        return sender;
    }

    private static final class TestSender implements FlowControlled {
        private final Uri realm;
        private final LoopState loopState;
        final HandOffMemory memory;
        int pauses;

        TestSender(Uri realm, LoopState loopState) {
            this.realm = realm;
            this.loopState = loopState;
            this.memory = new HandOffMemory(NodeMemory.SHARED.realm(realm).openUnsheddable("test"));
        }

        @Override
        public LoopState loopState() {
            return loopState;
        }

        @Override
        public Uri realm() {
            return realm;
        }

        @Override
        public HandOffMemory handOffMemory() {
            return memory;
        }

        @Override
        public void pause() {
            pauses++;
        }

        @Override
        public void resume() {
            pauses--;
        }
    }
}
