/**
 * Routing of requests to endpoints by host and path.
 *
 * <p>Not exported.
 */
@NullMarked
package io.patchbay.gateway.rest.route;

import org.jspecify.annotations.NullMarked;
