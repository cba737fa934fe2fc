package io.patchbay.spi.store;

import org.jspecify.annotations.Nullable;

/** Signals that a store operation failed. */
public final class StoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    public StoreException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    /** The category of a failure. */
    public enum Reason {
        /** The write queue is full. Nothing was changed, and the operation can be retried. */
        OVERLOADED,

        /**
         * The records of a realm have reached their quota; nothing was changed. The message may be
         * shown to clients.
         */
        QUOTA_EXCEEDED,
        /** The disk hangs during the write, which may still take effect. */
        TIMED_OUT,

        /** A backup could not be written or read; nothing was changed. */
        BACKUP,
        /**
         * The store is closed, or its disk cannot be written. It recovers from the latter by
         * itself.
         */
        STOPPED
    }
}
