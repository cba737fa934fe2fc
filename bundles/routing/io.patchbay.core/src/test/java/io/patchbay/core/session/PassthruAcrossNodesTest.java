package io.patchbay.core.session;

import io.patchbay.core.AcrossNodes;

/** Senders and receivers are on different nodes. */
@AcrossNodes
class PassthruAcrossNodesTest extends PassthruTest {}
