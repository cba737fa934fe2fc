/** Queues WAMP events and sends them to external brokers. */
@NullMarked
package io.patchbay.bridge.outbound;

import org.jspecify.annotations.NullMarked;
