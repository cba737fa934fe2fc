/** Notifies bundles of deployments and of the shutdown. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.deploy;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
