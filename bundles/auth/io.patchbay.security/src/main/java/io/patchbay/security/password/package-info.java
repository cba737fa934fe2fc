/** Password hashing and verification. Private to its bundle. */
@NullMarked
package io.patchbay.security.password;

import org.jspecify.annotations.NullMarked;
