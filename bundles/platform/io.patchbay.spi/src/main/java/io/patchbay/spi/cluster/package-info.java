/** Cluster membership and inter-node channels, for bundles that share state across nodes. */
@NullMarked
@Export
@Version("1.1.0")
package io.patchbay.spi.cluster;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
