/**
 * Schemas from files or from a Confluent-compatible Schema Registry. For bridge converters, which
 * implement {@link io.patchbay.bridge.schema.SchemaFormat} and call {@link
 * io.patchbay.bridge.schema.SchemaConverters#create}.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.bridge.schema;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
