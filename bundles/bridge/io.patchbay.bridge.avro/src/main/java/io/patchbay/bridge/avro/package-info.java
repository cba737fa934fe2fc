/**
 * Converts the keys and values of broker records from and to Apache Avro. Private to this bundle.
 */
@NullMarked
package io.patchbay.bridge.avro;

import org.jspecify.annotations.NullMarked;
