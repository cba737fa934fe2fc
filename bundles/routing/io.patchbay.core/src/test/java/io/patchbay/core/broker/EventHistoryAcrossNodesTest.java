package io.patchbay.core.broker;

import io.patchbay.core.AcrossNodes;

/** Events are published on two nodes and queried from any node. */
@AcrossNodes
class EventHistoryAcrossNodesTest extends EventHistoryTest {}
