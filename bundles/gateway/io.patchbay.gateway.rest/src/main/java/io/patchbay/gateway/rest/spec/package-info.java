/**
 * Validation and compilation of API specifications.
 *
 * <p>Not exported.
 */
@NullMarked
package io.patchbay.gateway.rest.spec;

import org.jspecify.annotations.NullMarked;
