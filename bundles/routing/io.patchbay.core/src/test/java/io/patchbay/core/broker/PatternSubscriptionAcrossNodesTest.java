package io.patchbay.core.broker;

import io.patchbay.core.AcrossNodes;

import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;

/** Publishers and subscribers are on different nodes. */
@AcrossNodes
class PatternSubscriptionAcrossNodesTest extends PatternSubscriptionTest {
    @Test
    @Disabled("each node encodes the event for its own subscribers")
    @Override
    void encodesEventOncePerSubscriptionAndFormat() {}
}
