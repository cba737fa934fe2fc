package io.patchbay.core.broker;

import io.patchbay.core.AcrossNodes;

/** Consecutive clients are on different nodes. */
@AcrossNodes
class HistoryReadAcrossNodesTest extends HistoryReadTest {}
