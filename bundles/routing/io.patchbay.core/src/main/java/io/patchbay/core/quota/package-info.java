/**
 * Enforces realm quotas on sessions, subscriptions, registrations and rates. Internal to the core
 * bundle.
 */
@NullMarked
package io.patchbay.core.quota;

import org.jspecify.annotations.NullMarked;
