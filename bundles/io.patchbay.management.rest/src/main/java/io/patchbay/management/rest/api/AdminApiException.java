package io.patchbay.management.rest.api;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.WampException;
import io.patchbay.management.rest.JsonResponse;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.LinkedHashMap;
import java.util.List;

/**
 * An admin API error with the HTTP status, code and message to return to the client. Has no stack
 * trace.
 */
final class AdminApiException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final String code;

    AdminApiException(int status, String code, String message) {
        super(message, null, false, false);
        this.status = status;
        this.code = code;
    }

    static AdminApiException missing(String description) {
        return new AdminApiException(
                400, "bondy.error.missing_required_value", description + " is missing");
    }

    static AdminApiException invalid(String message) {
        return new AdminApiException(400, "bondy.error.invalid_data", message);
    }

    /** Converts a WAMP error, using its URI as the error code. */
    static AdminApiException of(WampException failure) {
        Uri error = failure.error();
        return new AdminApiException(status(error.toString()), error.toString(), message(failure));
    }

    private static String message(WampException failure) {
        Object message = failure.payload().kwargs().get("message");
        List<Object> args = failure.payload().args();
        return message != null
                ? message.toString()
                : args.isEmpty() ? failure.error().toString() : String.valueOf(args.get(0));
    }

    private static int status(String error) {
        if (error.equals(WampError.NOT_AUTHORIZED.toString())) {
            return 403;
        }
        return switch (error.substring(error.lastIndexOf('.') + 1)) {
            case "authentication_failed",
                    "authentication_denied",
                    "no_matching_auth_method",
                    "no_such_role" ->
                    401;
            case "not_found",
                    "no_such_realm",
                    "no_such_users",
                    "no_such_groups",
                    "no_such_session",
                    "no_such_registration",
                    "no_such_subscription" ->
                    404;
            case "already_exists", "active_users" -> 409;
            case "too_many_requests" -> 429;
            case "no_such_procedure" -> 501;
            case "unavailable" -> 503;
            case "timeout" -> 504;
            case "internal_error", "runtime_error", "authorization_failed" -> 500;
            default -> 400;
        };
    }

    HttpResponse toResponse() {
        var body = new LinkedHashMap<String, Object>();
        body.put("code", code);
        body.put("message", String.valueOf(getMessage()));
        HttpResponse response = JsonResponse.of(status, body);
        return status == 401
                ? response.withHeader(
                        "www-authenticate", "Basic realm=\"Patchbay\", charset=\"UTF-8\"")
                : response;
    }
}
