/**
 * WAMP over HTTP long polling (WAMP specification, "HTTP Longpoll Transport").
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.transport.http.longpoll;

import org.jspecify.annotations.NullMarked;
