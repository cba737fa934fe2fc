package io.patchbay.core.meta;

import io.patchbay.core.AcrossNodes;

/** The meta API caller and the callees are on different nodes. */
@AcrossNodes
class RegistrationMetaAcrossNodesTest extends RegistrationMetaTest {}
