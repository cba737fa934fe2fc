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
    /** The callee hears of it with the part that follows. */
    @Override
    @Test
    void aCalleeIsSlowedDownToItsCallerAndThenItsCallEnds() {
        kit.burstBytes(0);
        kit.limits(DealerTest.limits(kit.limits(), 20_000, 1000));
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE, RECEIVE, Payload.EMPTY);
        long invocation = callee.next(Message.Invocation.class).request();
        caller.connection().stall();

        for (int i = 0; i < 6; i++) {
            callee.yieldPart(invocation, "x".repeat(2000));
            kit.settle();
        }
        assertThat(callee.connection().isReading()).isFalse();
        kit.advance(Duration.ofMillis(251));
        for (int i = 0; i < 20; i++) {
            callee.yieldPart(invocation, "x".repeat(2000));
            kit.settle();
        }

        assertThat(callee.next(Message.Interrupt.class).options().string("reason"))
                .isEqualTo("wamp.error.unavailable");
        assertThat(((Message.Error) caller.received().getLast()).error())
                .isEqualTo(WampError.UNAVAILABLE);
        caller.connection().drain();
    }
}
