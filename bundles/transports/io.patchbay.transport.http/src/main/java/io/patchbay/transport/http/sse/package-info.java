/**
 * WAMP over server-sent events. The client receives messages in one streamed response and sends
 * them in separate requests.
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.transport.http.sse;

import org.jspecify.annotations.NullMarked;
