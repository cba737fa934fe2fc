package io.patchbay.core.dealer;

import org.jspecify.annotations.Nullable;

/**
 * How a call is offered to a peer whose registrations are not all known.
 *
 * @param isExact whether the peer may use only an exact registration
 * @param fallback what to call if the peer has no such registration, or {@code null}
 */
record Speculation(boolean isExact, @Nullable Registration fallback) {
    static final Speculation BEST_MATCH = new Speculation(false, null);
}
