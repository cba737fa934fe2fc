/**
 * WAMP connections over HTTP requests, shared by the long-poll and server-sent events transports.
 * The entry point is {@link io.patchbay.transport.http.HttpTransport}.
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.transport.http;

import org.jspecify.annotations.NullMarked;
