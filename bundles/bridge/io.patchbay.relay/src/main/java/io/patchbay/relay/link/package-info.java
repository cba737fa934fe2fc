/**
 * Forwards calls and events between a local realm and its remote counterpart. Private to this
 * bundle.
 */
@NullMarked
package io.patchbay.relay.link;

import org.jspecify.annotations.NullMarked;
