/** Dynamic authentication and authorization by application procedures. Private to the bundle. */
@NullMarked
package io.patchbay.security.dynamic;

import org.jspecify.annotations.NullMarked;
