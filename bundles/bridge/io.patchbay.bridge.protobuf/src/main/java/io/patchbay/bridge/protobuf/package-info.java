/**
 * Converts the keys and values of broker records from and to Protocol Buffers. Private to this
 * bundle.
 */
@NullMarked
package io.patchbay.bridge.protobuf;

import org.jspecify.annotations.NullMarked;
