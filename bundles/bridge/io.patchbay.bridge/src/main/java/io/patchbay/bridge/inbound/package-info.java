/** Publishes records from external brokers as WAMP events. */
@NullMarked
package io.patchbay.bridge.inbound;

import org.jspecify.annotations.NullMarked;
