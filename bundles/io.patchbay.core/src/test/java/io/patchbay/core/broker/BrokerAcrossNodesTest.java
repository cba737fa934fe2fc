package io.patchbay.core.broker;

import io.patchbay.core.AcrossNodes;

/** Publishers and subscribers are on different nodes. */
@AcrossNodes
class BrokerAcrossNodesTest extends BrokerTest {
    /** Skipped, because each node encodes the event for its own subscribers. */
    @Override
    void encodesEventOncePerFormat() {}
}
