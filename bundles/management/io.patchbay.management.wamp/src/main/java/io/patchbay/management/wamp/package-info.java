/**
 * The WAMP management API, which serves the {@code bondy.*} procedures in every realm.
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.management.wamp;

import org.jspecify.annotations.NullMarked;
