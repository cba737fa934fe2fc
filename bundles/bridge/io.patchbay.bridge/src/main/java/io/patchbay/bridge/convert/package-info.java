/** Conversion between WAMP events and the records of external brokers. */
@NullMarked
package io.patchbay.bridge.convert;

import org.jspecify.annotations.NullMarked;
