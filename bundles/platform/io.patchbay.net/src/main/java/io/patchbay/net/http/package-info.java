/**
 * Streams HTTP bodies with back-pressure. Exported for the HTTP listeners, which share it with the
 * HTTP client.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.net.http;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
