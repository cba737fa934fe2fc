/**
 * Shared Netty infrastructure: event loops, listeners and TLS.
 *
 * <p>Exported for the transports and HTTP listeners.
 */
@Export
@Version("1.0.0")
@NullMarked
package io.patchbay.net;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
