package io.patchbay.core.dealer;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.AcrossNodes;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/** Callers and callees are on different nodes. */
@AcrossNodes
class ProgressiveResultsAcrossNodesTest extends ProgressiveResultsTest {
    /** Across nodes, back-pressure reaches the callee only with its next result. */
    @Override
    @Test
    void throttlesCalleeThenFailsCallForSlowCaller() {
        kit.burstBytes(0);
        kit.limits(DealerTest.limits(kit.limits(), 20_000, 1000));
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE, RECEIVE, Payload.EMPTY);
        long invocation = callee.next(Message.Invocation.class).request();
        caller.connection().stall();

        for (int i = 0; i < 6; i++) {
            callee.yieldProgress(invocation, "x".repeat(2000));
            kit.settle();
        }
        assertThat(callee.connection().isReading()).isFalse();
        kit.advance(Duration.ofMillis(251));
        for (int i = 0; i < 20; i++) {
            callee.yieldProgress(invocation, "x".repeat(2000));
            kit.settle();
        }

        assertThat(callee.next(Message.Interrupt.class).options().string("reason"))
                .isEqualTo("wamp.error.unavailable");
        assertThat(((Message.Error) caller.received().getLast()).error())
                .isEqualTo(WampError.UNAVAILABLE);
        caller.connection().drain();
    }
}
