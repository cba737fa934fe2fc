package io.patchbay.core.dealer;

import io.patchbay.core.AcrossNodes;

/** Callers and callees are on different nodes. */
@AcrossNodes(2)
class ProgressiveCallsAcrossNodesTest extends ProgressiveCallsTest {}
