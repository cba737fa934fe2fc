/**
 * Serves a realm's login endpoints independently of a gateway API.
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.identity.endpoints;

import org.jspecify.annotations.NullMarked;
