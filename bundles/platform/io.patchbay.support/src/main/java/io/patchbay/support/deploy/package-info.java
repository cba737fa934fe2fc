/** Utilities for bundles that are replaced at runtime or depend on such bundles. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.deploy;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
