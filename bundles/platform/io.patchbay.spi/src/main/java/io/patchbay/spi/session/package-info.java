/** Services of the core that give the router's own bundles direct access to sessions and events. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.session;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
