/**
 * REST front end for the management procedures.
 *
 * <p>Not exported.
 */
@NullMarked
package io.patchbay.admin.rest;

import org.jspecify.annotations.NullMarked;
