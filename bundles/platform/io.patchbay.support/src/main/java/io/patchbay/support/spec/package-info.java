/** Parsing and storage of bridge, relay and HTTP service specifications. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.spec;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
