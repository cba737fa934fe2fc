/** Parses and validates relay specifications. Private to this bundle. */
@NullMarked
package io.patchbay.relay.spec;

import org.jspecify.annotations.NullMarked;
