/**
 * JSON Schema validation for the bundles of the router. Plug-ins use {@link
 * io.patchbay.api.schema.SchemaCompiler}.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.jsonschema;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
