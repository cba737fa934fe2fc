/**
 * WAMP connections over HTTP requests, shared by the long-poll and server-sent events transports.
 *
 * <p>The entry point is {@link io.patchbay.http.wamp.HttpTransport}.
 */
@Export
@Version("1.0.0")
@NullMarked
package io.patchbay.http.wamp;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
