/**
 * Parsing, validation and storage of the documents that operators write, such as bridge
 * specifications and realms, and their secret references.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.spec;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
