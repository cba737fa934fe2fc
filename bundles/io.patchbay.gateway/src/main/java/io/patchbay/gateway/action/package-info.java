/**
 * The built-in gateway actions. Other action types are registered as OSGi services.
 *
 * <p>Not exported.
 */
@NullMarked
package io.patchbay.gateway.action;

import org.jspecify.annotations.NullMarked;
