package io.patchbay.bridge.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.bridge.SendResult;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

class SendSlotsTest {
    private final List<String> woken = new ArrayList<>();
    private boolean isShared = true;
    private long now;

    private SendSlots slots(int limit) {
        return new SendSlots(limit, () -> isShared, () -> now);
    }

    private SendSlots.Share share(SendSlots slots, String name) {
        return slots.newShare(() -> woken.add(name));
    }

    /** Sends until the share has to wait. */
    private static List<CompletableFuture<SendResult>> fill(SendSlots.Share share) {
        var results = new ArrayList<CompletableFuture<SendResult>>();
        while (share.tryReserve()) {
            results.add(new CompletableFuture<>());
            share.use(results.getLast());
        }
        return results;
    }

    @Test
    void givesAllSlotsToTheOnlyMapping() {
        isShared = false;
        assertThat(fill(share(slots(16), "only"))).hasSize(16);
    }

    @Test
    void keepsSlotsFreeOnSharedLink() {
        SendSlots slots = slots(16);
        assertThat(fill(share(slots, "a"))).hasSize(12);
        assertThat(fill(share(slots, "b"))).hasSize(3);
        assertThat(fill(share(slots, "c"))).hasSize(1);
    }

    @Test
    void servesWaitersInTurnAndPassesOnUnusedSlot() {
        SendSlots slots = slots(1);
        SendSlots.Share a = share(slots, "a");
        var result = fill(a).getFirst();
        a.cancel();
        SendSlots.Share b = share(slots, "b");
        assertThat(b.tryReserve()).isFalse();
        SendSlots.Share c = share(slots, "c");
        assertThat(c.tryReserve()).isFalse();

        result.complete(SendResult.ACCEPTED);

        assertThat(a.tryReserve()).isFalse();
        b.cancel();
        c.cancel();

        assertThat(woken).containsExactly("b", "c", "a");
    }

    @Test
    void keepsSlotFromSinksThatHaveTimedOut() {
        SendSlots slots = slots(4);
        for (int i = 0; i < 10; i++) {
            SendSlots.Share hanging = share(slots, "hanging");
            assertThat(hanging.tryReserve()).isTrue();
            hanging.use(CompletableFuture.completedFuture(SendResult.timedOut("no response")));
            assertThat(hanging.tryReserve()).isEqualTo(i < 3);
        }
        assertThat(share(slots, "healthy").tryReserve()).isTrue();
    }

    @Test
    void reportsWaitOnlyWhileTheLinkGetsNoResponse() {
        SendSlots slots = slots(1);
        SendSlots.Share busy = share(slots, "busy");
        var result = fill(busy).getFirst();
        SendSlots.Share last = share(slots, "last");
        last.tryReserve();
        assertThat(last.currentError()).isEmpty();

        now += TimeUnit.MINUTES.toNanos(1);
        assertThat(last.currentError()).startsWith("waiting for a connection");

        result.complete(SendResult.ACCEPTED);
        assertThat(last.tryReserve()).isFalse();
        assertThat(last.currentError()).isEmpty();
    }
}
