/**
 * The API gateway, which serves REST APIs defined by JSON specifications.
 *
 * <p>Not exported.
 */
@NullMarked
package io.patchbay.gateway.rest;

import org.jspecify.annotations.NullMarked;
