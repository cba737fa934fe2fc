/**
 * The WAMP state machine of a client connection, from HELLO to GOODBYE. Internal to the core
 * bundle.
 */
@NullMarked
package io.patchbay.core.connection;

import org.jspecify.annotations.NullMarked;
