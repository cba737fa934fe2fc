/**
 * A streaming HTTP client with connection pooling. The entry point is the {@link
 * io.patchbay.http.client.HttpClient} service.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.http.client;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
