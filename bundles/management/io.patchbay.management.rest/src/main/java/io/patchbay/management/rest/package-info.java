/**
 * HTTP liveness and readiness probes.
 *
 * <p>Not exported.
 */
@NullMarked
package io.patchbay.management.rest;

import org.jspecify.annotations.NullMarked;
