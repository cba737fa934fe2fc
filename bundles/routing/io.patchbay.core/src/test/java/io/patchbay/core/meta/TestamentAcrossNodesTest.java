package io.patchbay.core.meta;

import io.patchbay.core.AcrossNodes;

/** The subscribers are on a different node than the session with the testaments. */
@AcrossNodes
class TestamentAcrossNodesTest extends TestamentTest {}
