/**
 * Inter-node routing: routing table synchronization and the forwarding of calls and events.
 * Internal to the core bundle.
 */
@NullMarked
package io.patchbay.core.cluster;

import org.jspecify.annotations.NullMarked;
