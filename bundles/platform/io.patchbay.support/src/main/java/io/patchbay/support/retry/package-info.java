/** Retry delays, for bundles that reconnect or resend. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.retry;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
