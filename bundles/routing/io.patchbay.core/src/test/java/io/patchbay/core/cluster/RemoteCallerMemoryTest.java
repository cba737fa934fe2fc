package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.Map;

/** Tests the memory that a node keeps for the callers of another node. */
class RemoteCallerMemoryTest {
    private static final String PROCEDURE = "com.example.procedure";
    private static final int DETAILS_BYTES = 15_000;

    private final InMemoryCluster nodes = new InMemoryCluster(2);
    private final TestClient callee = nodes.client(1);
    private final MemoryBudget calleeRealm = nodes.get(1).realm().policy().memory();

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    @Test
    void refusesCallerWithLargeDetailsUntilTheRealmHasRoom() {
        callee.register(PROCEDURE);
        TestClient caller = nodes.client(0);
        caller.call(
                "wamp.session.modify_details",
                caller.session(),
                Map.of("note", "x".repeat(DETAILS_BYTES)));
        caller.next(Message.Result.class);
        MemoryAccount filler = nodes.fillRealm(1);
        long before = calleeRealm.used();

        caller.call(PROCEDURE);
        nodes.settle();

        assertThat(calleeRealm.used()).isLessThan(before + DETAILS_BYTES);
        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);

        filler.close();
        before = calleeRealm.used();
        caller.call(PROCEDURE);

        callee.next(Message.Invocation.class);
        assertThat(calleeRealm.used()).isGreaterThan(before + DETAILS_BYTES);
    }
}
