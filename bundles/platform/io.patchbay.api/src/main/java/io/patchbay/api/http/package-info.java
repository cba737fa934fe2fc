/**
 * The extension point for HTTP routes on the router's shared listeners; see {@link
 * io.patchbay.api.http.HttpRoute}.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.http;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
