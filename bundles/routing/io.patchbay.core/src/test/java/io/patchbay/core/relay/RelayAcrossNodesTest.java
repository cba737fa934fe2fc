package io.patchbay.core.relay;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Both routers are clusters, and all clients are on nodes other than the relay's. */
@Tag("slow")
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
