package io.patchbay.http.message;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.patchbay.api.http.HttpResponse;

/**
 * Builds error responses in the problem details format (RFC 9457), without internal information.
 */
public final class ProblemResponse {
    private ProblemResponse() {}

    public static HttpResponse of(HttpResponseStatus status) {
        return HttpResponse.of(
                status.code(),
                "application/problem+json",
                "{\"title\":\"" + status.reasonPhrase() + "\",\"status\":" + status.code() + "}");
    }
}
