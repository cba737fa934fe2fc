package io.patchbay.bridge.inbound;

import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.SendResult.Kind;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.time.Duration;
import java.util.Map;

/** Reports the failure of a publication or call as a connector reports that of a record. */
final class WampFailures {
    private static final Map<Uri, Kind> KINDS =
            Map.ofEntries(
                    Map.entry(WampError.INVALID_ARGUMENT, Kind.REJECTED),
                    Map.entry(WampError.INVALID_URI, Kind.REJECTED),
                    Map.entry(WampError.OPTION_NOT_ALLOWED, Kind.REJECTED),
                    Map.entry(WampError.PAYLOAD_SIZE_EXCEEDED, Kind.REJECTED),
                    Map.entry(WampError.NOT_AUTHORIZED, Kind.REFUSED),
                    // A record can make its callee or an interceptor fail, hang or crash.
                    Map.entry(Uri.of("wamp.error.runtime_error"), Kind.RETRIABLE),
                    Map.entry(WampError.CANCELED, Kind.RETRIABLE),
                    Map.entry(WampException.INTERCEPTOR_FAILED, Kind.RETRIABLE),
                    Map.entry(WampException.INVALID_RESULT, Kind.RETRIABLE),
                    Map.entry(WampError.TIMEOUT, Kind.TIMED_OUT),
                    Map.entry(WampException.QUOTA_EXCEEDED, Kind.THROTTLED));

    private WampFailures() {}

    static SendResult.Failure classify(Throwable cause) {
        return new SendResult.Failure(
                kindOf(cause), ErrorMessages.shorten(ErrorMessages.describe(cause)), Duration.ZERO);
    }

    private static Kind kindOf(Throwable cause) {
        if (cause instanceof WampException failure) {
            Uri error = failure.error();
            return KINDS.getOrDefault(
                    error, error.isReserved() ? Kind.UNAVAILABLE : Kind.RETRIABLE);
        }
        return cause instanceof RuntimeException ? Kind.RETRIABLE : Kind.UNAVAILABLE;
    }
}
