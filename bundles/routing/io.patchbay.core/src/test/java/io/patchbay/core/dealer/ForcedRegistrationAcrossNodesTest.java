package io.patchbay.core.dealer;

import io.patchbay.core.AcrossNodes;

/** The new and the replaced callees are on different nodes. */
@AcrossNodes
class ForcedRegistrationAcrossNodesTest extends ForcedRegistrationTest {}
