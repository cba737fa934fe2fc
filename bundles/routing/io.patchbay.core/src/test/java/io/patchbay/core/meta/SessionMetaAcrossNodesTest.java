package io.patchbay.core.meta;

import io.patchbay.core.AcrossNodes;

/** The meta API caller and the target sessions are on different nodes. */
@AcrossNodes
class SessionMetaAcrossNodesTest extends SessionMetaTest {}
