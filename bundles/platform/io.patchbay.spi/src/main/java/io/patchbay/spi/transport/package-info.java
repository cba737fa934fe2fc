/** What the built-in transports share with each other and with the bundles that use them. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.transport;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
