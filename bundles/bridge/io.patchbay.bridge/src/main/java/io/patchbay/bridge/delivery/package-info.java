/**
 * Decides when a record is sent and what its failure means, for both directions and without I/O.
 * Start with {@link io.patchbay.bridge.delivery.FailureModel}.
 */
@NullMarked
package io.patchbay.bridge.delivery;

import org.jspecify.annotations.NullMarked;
