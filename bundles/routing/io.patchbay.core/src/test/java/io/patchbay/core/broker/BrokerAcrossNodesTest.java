package io.patchbay.core.broker;

import io.patchbay.core.AcrossNodes;

/** Publishers and subscribers are on different nodes. */
@AcrossNodes
class BrokerAcrossNodesTest extends BrokerTest {}
