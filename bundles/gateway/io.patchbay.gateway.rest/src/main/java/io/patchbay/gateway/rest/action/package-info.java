/**
 * The built-in gateway actions. Other action types are registered as OSGi services.
 *
 * <p>Not exported.
 */
@NullMarked
package io.patchbay.gateway.rest.action;

import org.jspecify.annotations.NullMarked;
