/** Crash-safe queues for outbound events and dead letters. Private to this bundle. */
@NullMarked
package io.patchbay.bridge.queue;

import org.jspecify.annotations.NullMarked;
