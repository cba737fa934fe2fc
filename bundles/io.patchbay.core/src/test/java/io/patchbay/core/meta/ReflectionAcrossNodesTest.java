package io.patchbay.core.meta;

import io.patchbay.core.AcrossNodes;

/** The defining and the querying sessions are on different nodes. */
@AcrossNodes
class ReflectionAcrossNodesTest extends ReflectionTest {}
