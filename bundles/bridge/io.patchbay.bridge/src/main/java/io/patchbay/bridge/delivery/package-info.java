/**
 * Decides when a record is sent and what its failure means, for both directions. Start with {@link
 * io.patchbay.bridge.delivery.DeliveryWindow}.
 */
@NullMarked
package io.patchbay.bridge.delivery;

import org.jspecify.annotations.NullMarked;
