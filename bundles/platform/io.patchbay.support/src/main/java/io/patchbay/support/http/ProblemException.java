package io.patchbay.support.http;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.json.Json;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An error that is returned to an HTTP client as problem details (RFC 9457), with the additional
 * Bondy fields {@code code}, {@code message} and {@code description}. Has no stack trace.
 */
public abstract class ProblemException extends RuntimeException {
    public static final String CONTENT_TYPE = "application/problem+json";

    private static final long serialVersionUID = 1;

    private final int status;
    private final String code;

    /**
     * @param code the error URI
     * @param message the text for the client; must not reveal internal information
     */
    protected ProblemException(int status, String code, String message) {
        super(message, null, false, false);
        this.status = status;
        this.code = code;
    }

    /** Returns the response for an error without a URI; it has only a title and a status. */
    public static HttpResponse response(int status, String title) {
        return HttpResponse.of(status, CONTENT_TYPE, Json.write(body(status, title)));
    }

    /** Returns the response for this error, with the extension members added to its body. */
    protected final HttpResponse toResponse(String contentType, Map<String, ?> extensions) {
        String message = String.valueOf(getMessage());
        Map<String, Object> body = body(status, message);
        body.put("code", code);
        body.put("message", message);
        body.put("description", "");
        body.putAll(extensions);
        return HttpResponse.of(status, contentType, Json.write(body));
    }

    private static Map<String, Object> body(int status, String title) {
        var body = new LinkedHashMap<String, Object>();
        body.put("title", title);
        body.put("status", status);
        return body;
    }
}
