/**
 * Connections to other systems: their shared settings, and an HTTP client. The entry point is the
 * {@link io.patchbay.api.outbound.Outbound} service.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.outbound;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
