package io.patchbay.core.meta;

import io.patchbay.core.AcrossNodes;

/** The meta API caller and the subscribers are on different nodes. */
@AcrossNodes
class SubscriptionMetaAcrossNodesTest extends SubscriptionMetaTest {}
