package io.patchbay.gateway.rest;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.schema.JsonSchema;
import io.patchbay.support.http.ProblemException;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A gateway error that is returned to the client. */
final class GatewayException extends ProblemException {
    private static final long serialVersionUID = 1;

    static final String BAD_GATEWAY = "bondy.error.bad_gateway";
    private static final String INVALID_DATA = "bondy.error.invalid_data";

    private final String challenge;
    private final transient List<Object> errors = new ArrayList<>();

    /** Creates an error that blames the request. */
    static GatewayException invalidData(int status, String message) {
        return new GatewayException(status, INVALID_DATA, message);
    }

    /** Returns the problem details for an error without throwing it. */
    static HttpResponse response(int status, String code, String message) {
        return new GatewayException(status, code, message).toResponse();
    }

    GatewayException(int status, String code, String message) {
        this(status, code, message, "");
    }

    private GatewayException(int status, String code, String message, String challenge) {
        super(status, code, message);
        this.challenge = challenge;
    }

    /** Creates a 401 error with a {@code WWW-Authenticate} challenge (RFC 9110 section 11). */
    static GatewayException unauthorized(String scheme, String code, String message) {
        return new GatewayException(401, code, message, scheme);
    }

    /** Creates a 400 error that lists the schema violations of a request body. */
    static GatewayException schemaViolation(List<JsonSchema.Violation> violations) {
        var exception = invalidData(400, "request body does not match the schema");
        for (JsonSchema.Violation violation : violations) {
            exception.errors.add(
                    Map.of("pointer", violation.pointer(), "detail", violation.detail()));
        }
        return exception;
    }

    HttpResponse toResponse() {
        HttpResponse response =
                toResponse(CONTENT_TYPE, errors.isEmpty() ? Map.of() : Map.of("errors", errors));
        return challenge.isEmpty() ? response : response.withHeader("www-authenticate", challenge);
    }
}
