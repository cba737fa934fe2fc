/**
 * Connects the issuers of tickets and tokens to the realms; see {@link
 * io.patchbay.spi.token.TokenAuthority}.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.token;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
