/**
 * Queue replication and failover: a second node holds a replica of each queue and sends the
 * remaining events if the first node fails. Private to this bundle.
 */
@NullMarked
package io.patchbay.bridge.failover;

import org.jspecify.annotations.NullMarked;
