/**
 * The interfaces and route types through which the broker and dealer see other nodes. Internal to
 * the core bundle.
 */
@NullMarked
package io.patchbay.core.remote;

import org.jspecify.annotations.NullMarked;
