package io.patchbay.management.rest.api;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.WampException;
import io.patchbay.http.spi.ErrorStatuses;
import io.patchbay.support.http.ProblemException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Map;

/** An admin API error that is returned to the client as {@code application/json}. */
final class AdminApiException extends ProblemException {
    private static final long serialVersionUID = 1;

    AdminApiException(int status, String code, String message) {
        super(status, code, message);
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
        Payload payload = failure.payload();
        if (payload.format() != null) {
            String text = failure.text();
            return text.isEmpty() ? failure.error().toString() : text;
        }
        Object message = payload.values().kwargs().get("message");
        List<Object> args = payload.values().args();
        return message != null
                ? message.toString()
                : args.isEmpty() ? failure.error().toString() : String.valueOf(args.get(0));
    }

    /**
     * Overrides the shared table where an error concerns the client's own login or the managed
     * resource instead of an upstream. Only the last URI component is significant.
     */
    private static int status(String error) {
        String name = error.substring(error.lastIndexOf('.') + 1);
        return switch (name) {
            case "authentication_failed",
                    "authentication_denied",
                    "no_matching_auth_method",
                    "no_such_role" ->
                    401;
            case "no_such_realm",
                    "no_such_users",
                    "no_such_groups",
                    "no_such_session",
                    "no_such_registration",
                    "no_such_subscription" ->
                    404;
            case "already_exists", "active_users" -> 409;
            case "internal_error", "runtime_error" -> 500;
            default ->
                    ErrorStatuses.DEFAULTS.getOrDefault(
                            "wamp.error." + name,
                            ErrorStatuses.DEFAULTS.getOrDefault("bondy.error." + name, 400));
        };
    }

    HttpResponse toResponse() {
        return toResponse("application/json", Map.of());
    }

    /** Adds a challenge to a 401. For a page, Basic would open the browser's login dialog. */
    HttpResponse toResponse(HttpRequest request) {
        HttpResponse response = toResponse();
        String challenge =
                BrowserLogin.isFromPage(request)
                        ? "Bearer realm=\"Patchbay\""
                        : "Basic realm=\"Patchbay\", charset=\"UTF-8\"";
        return response.status() == 401
                ? response.withHeader("www-authenticate", challenge)
                : response;
    }
}
