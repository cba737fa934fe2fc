/**
 * The installed management operations, and shared result types. Internal to the router's bundles.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.management;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
