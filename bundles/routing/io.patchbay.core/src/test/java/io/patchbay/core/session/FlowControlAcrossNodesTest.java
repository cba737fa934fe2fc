package io.patchbay.core.session;

import io.patchbay.core.AcrossNodes;

/** The reader and its senders are on different nodes. */
@AcrossNodes
class FlowControlAcrossNodesTest extends FlowControlTest {}
