/** The WAMP extension that relays and the router use with each other. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.relay;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
