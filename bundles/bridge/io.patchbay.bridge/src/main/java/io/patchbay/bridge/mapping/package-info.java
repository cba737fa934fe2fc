/**
 * The lifecycle, broker connections and shard assignment common to inbound and outbound mappings.
 */
@NullMarked
package io.patchbay.bridge.mapping;

import org.jspecify.annotations.NullMarked;
