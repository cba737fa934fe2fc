package io.patchbay.support.http;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.json.Json;
import io.patchbay.spi.realm.JoinDecision;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An error that is returned to an HTTP client as problem details (RFC 9457), with the additional
 * Bondy fields {@code code}, {@code message} and {@code description}. It has no {@code title},
 * which would repeat the message. Has no stack trace.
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
        var body = new LinkedHashMap<String, Object>();
        body.put("title", title);
        body.put("status", status);
        return HttpResponse.of(status, CONTENT_TYPE, Json.write(body));
    }

    /** Returns the response for this error, with the extension members added to its body. */
    protected final HttpResponse toResponse(String contentType, Map<String, ?> extensions) {
        String message = String.valueOf(getMessage());
        var body = new LinkedHashMap<String, Object>();
        body.put("status", status);
        body.put("code", code);
        body.put("message", message);
        body.put("description", "");
        body.putAll(extensions);
        HttpResponse response = HttpResponse.of(status, contentType, Json.write(body));
        return status == 429 && message.equals(JoinDecision.THROTTLED.message())
                ? withLoginDelay(response)
                : response;
    }

    /**
     * Tells a throttled client after which time its credentials are checked again at the latest.
     */
    public static HttpResponse withLoginDelay(HttpResponse response) {
        return response.withHeader(
                "retry-after", Long.toString(JoinDecision.MAX_THROTTLE_DELAY.toSeconds()));
    }
}
