/**
 * REST front end for the management procedures.
 *
 * <p>Not exported.
 */
@NullMarked
package io.patchbay.management.rest.api;

import org.jspecify.annotations.NullMarked;
