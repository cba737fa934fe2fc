package io.patchbay.core.broker;

import io.patchbay.core.AcrossNodes;

import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;

/** Publishers and subscribers are on different nodes. */
@AcrossNodes
class RetentionAcrossNodesTest extends RetentionTest {
    @Test
    @Disabled("the publisher's node may not have received the new route yet")
    @Override
    void replaysInBatchesWithoutBlockingOtherSessions() {}
}
