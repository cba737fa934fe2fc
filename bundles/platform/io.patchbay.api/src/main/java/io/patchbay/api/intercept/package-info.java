/**
 * The extension point for inspecting, rejecting and transforming messages; see {@link
 * io.patchbay.api.intercept.Interceptor}.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.intercept;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
