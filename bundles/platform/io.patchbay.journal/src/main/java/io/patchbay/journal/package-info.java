/** Append-only files of records, which detect and repair damage. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.journal;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
