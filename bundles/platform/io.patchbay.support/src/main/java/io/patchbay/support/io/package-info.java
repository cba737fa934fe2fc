/** Owner-only files and atomic file replacement, for bundles that persist state. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.io;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
