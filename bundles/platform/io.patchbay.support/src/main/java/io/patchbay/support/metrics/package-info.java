/** Helpers for bundles that export metrics. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.metrics;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
