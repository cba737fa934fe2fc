/**
 * An OpenID Connect relying party that logs browsers in to realms through external identity
 * providers.
 *
 * <p>Private to its bundle; the gateway uses it through an OSGi service.
 */
@NullMarked
package io.patchbay.identity.oidcclient;

import org.jspecify.annotations.NullMarked;
