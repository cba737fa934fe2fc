package io.patchbay.bridge.support;

import java.io.IOException;

/** Thrown if a replayed dead letter fails because of its content, so that a retry cannot help. */
public final class ReplayRejectedException extends IOException {
    private static final long serialVersionUID = 1L;

    public ReplayRejectedException(String message) {
        super(message);
    }
}
