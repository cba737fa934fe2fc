package io.patchbay.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class PartitionSelectorTest {
    @Test
    void rejectsEvaluatedOptionOfProducer() {
        Dict options = Dict.of("transactions", true);
        var record = new BridgeRecord("1", "t", null, List.of(), null, null, 0, options);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new PartitionSelector(null, "hash", null).select(record, () -> 2))
                .withMessageContaining("transactions: must not depend on the event");
    }

    @Test
    void rejectsEvaluatedAlgorithmThatIsNoString() {
        Dict options = Dict.of("partitioner", Map.of("algorithm", 7L, "value", "a"));
        var record = new BridgeRecord("1", "t", null, List.of(), null, null, 0, options);

        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> new PartitionSelector(null, "hash", null).select(record, () -> 2));
    }
}
