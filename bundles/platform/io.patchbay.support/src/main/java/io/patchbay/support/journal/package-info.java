/** Append-only files of records, and the encoding of the WAMP values in them. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.journal;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
