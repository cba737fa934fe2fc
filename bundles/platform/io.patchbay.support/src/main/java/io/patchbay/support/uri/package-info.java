/** Interprets the URI patterns that operators write. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.uri;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
