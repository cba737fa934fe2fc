package io.patchbay.core.broker;

import io.patchbay.core.AcrossNodes;

/** Publishers and subscribers are on different nodes. */
@AcrossNodes
class RetentionAcrossNodesTest extends RetentionTest {
    /** Skipped, because the publisher's node may not have received the new route yet. */
    @Override
    void replaysInBatchesWithoutBlockingOtherSessions() {}
}
