/**
 * Router-to-router relays that link local realms to those of a remote router. Private to this
 * bundle.
 */
@NullMarked
package io.patchbay.relay;

import org.jspecify.annotations.NullMarked;
