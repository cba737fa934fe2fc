package io.patchbay.core.dealer;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Tests routing calls to shards by key. */
class ShardedRegistrationTest {
    private static final String PROCEDURE = "com.example.shards";

    private final RouterKit kit = new RouterKit(2);
    private final List<TestClient> shards = new ArrayList<>();

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private void registerShards(int count) {
        for (int i = 0; i < count; i++) {
            TestClient shard = kit.join(i % 2);
            shard.register(PROCEDURE, Dict.of("invoke", "roundrobin"));
            shards.add(shard);
        }
    }

    private static Dict partition(Object key) {
        return Dict.of(Map.of("runmode", "partition", "rkey", key));
    }

    private int call(TestClient caller, Object key) {
        caller.call(PROCEDURE, partition(key), Payload.EMPTY);
        kit.settle();
        return IntStream.range(0, shards.size())
                .filter(i -> !shards.get(i).received(Message.Invocation.class).isEmpty())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void routesKeyToSameShardForEveryCaller() {
        registerShards(4);
        List<TestClient> callers = List.of(kit.join(), kit.join(), kit.join(1), kit.join(1));
        var reached = new ArrayList<Integer>();

        for (int key = 0; key < 20; key++) {
            int shard = call(callers.get(0), "key-" + key);
            for (TestClient caller : callers) {
                assertThat(call(caller, "key-" + key)).isEqualTo(shard);
            }
            reached.add(shard);
        }

        assertThat(reached).contains(0, 1, 2, 3);
    }

    @Test
    void rejectsPartitionedCallWithoutKey() {
        registerShards(1);
        TestClient caller = kit.join();

        caller.call(PROCEDURE, Dict.of("runmode", "partition"), Payload.EMPTY);

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.INVALID_ARGUMENT);
    }

    @Test
    void rejectsPartitionedCallIfFeatureIsDisabled() {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"grants\"",
                        "\"disabled_features\": [\"sharded_registration\"], \"grants\""));
        registerShards(1);
        TestClient caller = kit.join();

        caller.call(PROCEDURE, partition("key"), Payload.EMPTY);

        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.OPTION_NOT_ALLOWED);
    }
}
