package io.patchbay.bridge.inbound;

import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.Set;
import java.util.concurrent.CancellationException;

/** Classifies the failure of a publication or call that was made for a record. */
enum FailureKind {
    /** The record is invalid, and a retry would fail again. */
    PERMANENT,

    /** The callee or the routing code has failed, possibly because of the record. */
    APPLICATION,

    /** The router, the callee or a queue is currently unavailable. */
    TRANSIENT,

    /** The publication was not attempted, because an earlier one with the same key had failed. */
    SKIPPED;

    private static final Set<Uri> PERMANENT_ERRORS =
            Set.of(
                    WampError.INVALID_ARGUMENT,
                    WampError.INVALID_URI,
                    WampError.NOT_AUTHORIZED,
                    WampError.OPTION_NOT_ALLOWED,
                    WampError.PAYLOAD_SIZE_EXCEEDED);

    /** A record can make its callee or an interceptor fail, hang or crash. */
    private static final Set<Uri> CALLEE_ERRORS =
            Set.of(
                    Uri.of("wamp.error.runtime_error"),
                    WampError.TIMEOUT,
                    WampError.CANCELED,
                    WampException.INTERCEPTOR_FAILED);

    static FailureKind of(Throwable cause) {
        if (cause instanceof CancellationException) {
            return SKIPPED;
        }
        if (!(cause instanceof WampException failure)) {
            return cause instanceof RuntimeException ? APPLICATION : TRANSIENT;
        }
        if (PERMANENT_ERRORS.contains(failure.error())) {
            return PERMANENT;
        }
        boolean isFromRouter =
                failure.error().isReserved() && !CALLEE_ERRORS.contains(failure.error());
        return isFromRouter ? TRANSIENT : APPLICATION;
    }
}
