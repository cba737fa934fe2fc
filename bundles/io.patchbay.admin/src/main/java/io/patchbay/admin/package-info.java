/**
 * HTTP liveness and readiness probes.
 *
 * <p>Not exported.
 */
@NullMarked
package io.patchbay.admin;

import org.jspecify.annotations.NullMarked;
