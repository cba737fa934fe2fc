package io.patchbay.core.dealer;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Test;

import java.util.Objects;

class CallQueueTest {
    private static final Uri PROCEDURE = Uri.of("com.example.procedure");

    /** Simulates a callee that leaves between being selected and the call being queued. */
    @Test
    void failsCallQueuedForCalleeThatJustLeft() {
        try (var kit = new RouterKit(2)) {
            TestClient callee = kit.join(1);
            long registration = callee.register(PROCEDURE.toString(), Dict.of("concurrency", 1L));
            kit.join().call(PROCEDURE.toString());
            kit.settle();
            TestClient client = kit.join();
            DealerSession caller =
                    Objects.requireNonNull(kit.realm().realmSession(client.session()))
                            .dealerSession();
            Callee chosen = kit.realm().dealer().registry().get(registration).callees().get(0);
            callee.send(new Message.Unregister(callee.nextRequest(), registration));
            kit.settle();

            kit.loop(0).execute(() -> call(caller, chosen));

            assertThat(client.next(Message.Error.class).error())
                    .isEqualTo(WampError.NO_SUCH_PROCEDURE);
        }
    }

    private static void call(DealerSession caller, Callee chosen) {
        var message = new Message.Call(1, Dict.EMPTY, PROCEDURE, Payload.EMPTY);
        var call = new PendingCall(caller, message, CallOptions.NONE, chosen, null);
        CallerSide.start(call, message.payload());
    }
}
