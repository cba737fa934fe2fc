package io.patchbay.api.management;

import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Map;

/**
 * The error URIs that management procedures use in addition to those of {@link
 * io.patchbay.wamp.WampError}, and factories for their error payloads.
 */
public final class ManagementError {
    public static final Uri ALREADY_EXISTS = Uri.of("bondy.error.already_exists");
    public static final Uri INTERNAL_ERROR = Uri.of("bondy.error.internal_error");
    public static final Uri INVALID_DATATYPE = Uri.of("bondy.error.invalid_datatype");
    public static final Uri INVALID_VALUE = Uri.of("bondy.error.invalid_value");
    public static final Uri MISSING_REQUIRED_VALUE = Uri.of("bondy.error.missing_required_value");
    public static final Uri NOT_FOUND = Uri.of("bondy.error.not_found");
    public static final Uri NOT_IN_SESSION = Uri.of("bondy.error.not_in_session");
    public static final Uri TOO_MANY_REQUESTS = Uri.of("bondy.error.too_many_requests");

    private ManagementError() {}

    /**
     * Creates an error whose only positional argument is the human-readable message. Its keyword
     * arguments are {@code message} and {@code code}, the last component of the error URI.
     */
    public static WampException exception(Uri error, String message) {
        return new WampException(
                error,
                Payload.of(List.of(message), Map.of("code", code(error), "message", message)));
    }

    /** Creates an error that also names the invalid input in the keyword argument {@code field}. */
    public static WampException exception(Uri error, String message, String field) {
        return new WampException(
                error,
                Payload.of(
                        List.of(message),
                        Map.of("code", code(error), "message", message, "field", field)));
    }

    private static String code(Uri error) {
        String uri = error.toString();
        return uri.substring(uri.lastIndexOf('.') + 1);
    }
}
