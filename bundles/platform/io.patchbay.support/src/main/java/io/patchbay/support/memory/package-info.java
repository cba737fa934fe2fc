/**
 * Accounting of the memory that peers make the router hold, for all bundles that buffer their data.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.memory;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
