/** Parses and validates link and mapping specifications. Private to this bundle. */
@NullMarked
package io.patchbay.bridge.spec;

import org.jspecify.annotations.NullMarked;
