/**
 * Body streaming for the HTTP client and server, with back-pressure, memory limits and timeouts.
 */
@NullMarked
package io.patchbay.http.stream;

import org.jspecify.annotations.NullMarked;
