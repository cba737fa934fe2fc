package io.patchbay.core.dealer;

import io.patchbay.core.AcrossNodes;

/** Callers and callees are on different nodes. */
@AcrossNodes
class CallRerouteAcrossNodesTest extends CallRerouteTest {}
