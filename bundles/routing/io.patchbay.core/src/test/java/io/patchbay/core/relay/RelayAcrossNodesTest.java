package io.patchbay.core.relay;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Both routers are clusters, and all clients are on nodes other than the relay's. */
class RelayAcrossNodesTest extends RelayTest {
    @BeforeAll
    static void enableClusters() {
        RelayFixture.setClustered(true);
    }

    @AfterAll
    static void disableClusters() {
        RelayFixture.setClustered(false);
    }
}
