package io.patchbay.bridge.support;

import org.jspecify.annotations.Nullable;

/** A connector hung or failed unexpectedly, or memory is short. No record is at fault. */
public final class ConnectorException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public ConnectorException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
