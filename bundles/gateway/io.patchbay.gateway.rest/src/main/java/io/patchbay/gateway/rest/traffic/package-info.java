/**
 * Rate and concurrency limits, circuit breakers, response caching and request body validation.
 *
 * <p>Not exported.
 */
@NullMarked
package io.patchbay.gateway.rest.traffic;

import org.jspecify.annotations.NullMarked;
