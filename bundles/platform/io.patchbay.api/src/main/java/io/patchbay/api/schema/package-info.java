/**
 * Validation of untrusted values against JSON Schemas; see {@link
 * io.patchbay.api.schema.SchemaCompiler}.
 *
 * <p><b>Provisional.</b> This package may get a new major version in any release.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.schema;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
