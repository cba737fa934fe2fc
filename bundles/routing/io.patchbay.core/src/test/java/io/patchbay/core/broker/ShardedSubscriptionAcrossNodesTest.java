package io.patchbay.core.broker;

import io.patchbay.core.AcrossNodes;

/** The sharded subscribers are on different nodes. */
@AcrossNodes
class ShardedSubscriptionAcrossNodesTest extends ShardedSubscriptionTest {}
