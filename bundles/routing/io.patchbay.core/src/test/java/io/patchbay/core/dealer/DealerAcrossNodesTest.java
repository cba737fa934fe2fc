package io.patchbay.core.dealer;

import io.patchbay.core.AcrossNodes;

/** Caller and callee are on different nodes. */
@AcrossNodes
class DealerAcrossNodesTest extends DealerTest {}
