/**
 * Shows operators the busiest sessions and URIs, traces and recent failures. Private to this
 * bundle.
 */
@NullMarked
package io.patchbay.traffic;

import org.jspecify.annotations.NullMarked;
