/** The member lists of topics; see {@link io.patchbay.spi.presence.PresenceService}. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.presence;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
