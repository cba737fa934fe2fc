/**
 * Implements {@link io.patchbay.api.outbound.Outbound}. Exported for the HTTP listeners, which
 * tunnel upgraded connections, and for client transports.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.net.outbound;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
