/** Bounded storage for login throttling and authorization decisions. Not exported. */
@NullMarked
package io.patchbay.security.cache;

import org.jspecify.annotations.NullMarked;
