/** Login attempts, principals and login throttling. Private to its bundle. */
@NullMarked
package io.patchbay.security.authentication;

import org.jspecify.annotations.NullMarked;
