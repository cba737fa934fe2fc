package io.patchbay.core.meta;

import io.patchbay.core.AcrossNodes;

/** The observers and the observed sessions are on different nodes. */
@AcrossNodes
class MetaOrderAcrossNodesTest extends MetaOrderTest {}
