package io.patchbay.core.dealer;

import io.patchbay.core.AcrossNodes;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Callers and callees are on different nodes. */
@AcrossNodes(2)
class SharedRegistrationAcrossNodesTest extends SharedRegistrationTest {
    /** The rotation is grouped by node, and the first and third callees share a node. */
    @Override
    @ParameterizedTest
    @CsvSource({
        "first, 0 0 0 0",
        "last, 2 2 2 2",
        "roundrobin, 0 2 1 0",
        "load, 0 2 1 0",
        "queue_least_loaded, 0 2 1 0"
    })
    void selectsCalleesByPolicy(String policy, String expected) {
        super.selectsCalleesByPolicy(policy, expected);
    }
}
