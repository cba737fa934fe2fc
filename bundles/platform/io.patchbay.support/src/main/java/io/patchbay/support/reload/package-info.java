/** Detection and reloading of changed files, and the ownership of the records that they declare. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.reload;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
