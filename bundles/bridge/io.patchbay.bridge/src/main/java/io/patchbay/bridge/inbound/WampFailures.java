package io.patchbay.bridge.inbound;

import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.time.Duration;
import java.util.Set;

/** Reports the failure of a publication or call as a connector reports that of a record. */
final class WampFailures {
    private static final Set<Uri> INVALID =
            Set.of(
                    WampError.INVALID_ARGUMENT,
                    WampError.INVALID_URI,
                    WampError.OPTION_NOT_ALLOWED,
                    WampError.PAYLOAD_SIZE_EXCEEDED);

    /** No callee is there, or the router cannot take the request. */
    private static final Set<Uri> UNAVAILABLE =
            Set.of(
                    WampError.NO_SUCH_PROCEDURE,
                    WampError.NO_AVAILABLE_CALLEE,
                    WampError.UNAVAILABLE,
                    WampError.AUTHORIZATION_FAILED,
                    WampError.NO_SUCH_REALM,
                    WampError.NO_SUCH_SESSION,
                    WampError.SYSTEM_SHUTDOWN,
                    WampError.CLOSE_REALM,
                    WampError.KILLED);

    private WampFailures() {}

    static SendResult.Failure classify(Throwable failure) {
        String cause = ErrorMessages.shorten(ErrorMessages.describe(failure));
        if (!(failure instanceof WampException exception)) {
            return failure instanceof RuntimeException
                    ? SendResult.failed(cause)
                    : SendResult.unavailable(cause);
        }
        return switch (exception.error()) {
            case Uri error when INVALID.contains(error) -> SendResult.invalid(cause);
            case Uri error when UNAVAILABLE.contains(error) -> SendResult.unavailable(cause);
            case Uri error when error.equals(WampException.QUOTA_EXCEEDED) ->
                    SendResult.throttled(cause, Duration.ZERO);
            case Uri error when error.equals(WampError.NOT_AUTHORIZED) -> SendResult.refused(cause);
            case Uri error when error.equals(WampError.TIMEOUT) -> SendResult.timedOut(cause);
            default -> SendResult.failed(cause);
        };
    }
}
