/**
 * The WAMP broker: subscriptions, event delivery, retention and history. Internal to the core
 * bundle.
 */
@NullMarked
package io.patchbay.core.broker;

import org.jspecify.annotations.NullMarked;
