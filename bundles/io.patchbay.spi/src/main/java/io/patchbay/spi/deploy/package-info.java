/** Notifies bundles of deployments; see {@link io.patchbay.spi.deploy.Deployment}. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.deploy;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
