package io.patchbay.core.meta;

import io.patchbay.core.AcrossNodes;

/** The subscribers are on a different node than the session with the testaments. */
@AcrossNodes
class TestamentAcrossNodesTest extends TestamentTest {
    /** Not repeated here: it tests a local loop, and each addition would replicate all others. */
    @Override
    void publishesTheLargestNumberOfTestaments() {}
}
