/**
 * The interfaces between transports and the core. A transport accepts connections and hands them to
 * the {@link io.patchbay.api.transport.ConnectionAcceptor}.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.transport;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
