package io.patchbay.gateway.rest;

import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.WampException;
import io.patchbay.gateway.rest.spec.ErrorStatusMapping;
import io.patchbay.wamp.WampError;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The error of a failed action.
 *
 * @param status the status that the action chose, or else the one that the API maps the URI to
 */
record ActionError(String uri, int status, String message) {
    /** Limits the text of a callee, which is logged and grows when it is escaped. */
    private static final int MAX_MESSAGE_LENGTH = 16 << 10;

    ActionError {
        message = message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
    }

    static ActionError of(ActionResult.Failed failed, ErrorStatusMapping statuses) {
        Map<String, Object> fields = failed.error();
        String uri = String.valueOf(fields.get("error_uri"));
        int status =
                fields.get("status_code") instanceof Number code
                        ? code.intValue()
                        : statuses.forError(uri);
        return new ActionError(uri, status, message(fields).orElse(uri));
    }

    static ActionError of(WampException error, ErrorStatusMapping statuses) {
        String uri = error.error().toString();
        String text = error.text();
        return new ActionError(uri, statuses.forError(uri), text.isEmpty() ? uri : text);
    }

    private static Optional<String> message(Map<String, Object> fields) {
        if (fields.get("kwargs") instanceof Map<?, ?> kwargs && kwargs.get("message") != null) {
            return Optional.of(String.valueOf(kwargs.get("message")));
        }
        return fields.get("args") instanceof List<?> args && !args.isEmpty()
                ? Optional.of(String.valueOf(args.getFirst()))
                : Optional.empty();
    }

    /** Returns whether the callee threw an exception, whose text is meant for the log only. */
    static boolean isCrash(String uri) {
        return "wamp.error.runtime_error".equals(uri)
                || "wamp.error.invocation_exception".equals(uri);
    }

    HttpResponse toResponse() {
        return GatewayException.response(
                status, uri, isCrash(uri) ? "internal server error" : message);
    }

    /**
     * An unregistered procedure is not an upstream failure, since there is no callee to protect.
     */
    boolean isUpstreamFailure() {
        return status >= 500 && !uri.equals(WampError.NO_SUCH_PROCEDURE.toString());
    }
}
