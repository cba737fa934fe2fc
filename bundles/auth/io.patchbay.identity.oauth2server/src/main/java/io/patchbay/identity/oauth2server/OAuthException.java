package io.patchbay.identity.oauth2server;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.http.ProblemException;

import java.util.Map;

/** An OAuth 2 error to return to the client (RFC 6749, section 5.2). */
final class OAuthException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final String error;
    private final String description;

    private OAuthException(int status, String error, String description) {
        super(error);
        this.status = status;
        this.error = error;
        this.description = description;
    }

    static OAuthException of(String error, String description) {
        return new OAuthException(400, error, description);
    }

    static OAuthException invalidRequest(String description) {
        return of("invalid_request", description);
    }

    /** Creates the error for failed client authentication. */
    static OAuthException invalidClient() {
        return new OAuthException(401, "invalid_client", "expected a valid client ID and secret");
    }

    static OAuthException invalidGrant(String description) {
        return of("invalid_grant", description);
    }

    static OAuthException invalidScope() {
        return of("invalid_scope", "none of the requested scopes can be granted");
    }

    static OAuthException unavailable() {
        return new OAuthException(503, "temporarily_unavailable", "try again later");
    }

    static OAuthException throttled(String description) {
        return new OAuthException(429, "temporarily_unavailable", description);
    }

    boolean isThrottled() {
        return status == 429;
    }

    String error() {
        return error;
    }

    String description() {
        return description;
    }

    HttpResponse response() {
        Map<String, Object> body = Map.of("error", error, "error_description", description);
        HttpResponse response = OAuthHttpMessages.noStoreJson(status, body);
        if (isThrottled()) {
            return ProblemException.withLoginDelay(response);
        }
        return status == 401
                ? response.withHeader("www-authenticate", "Basic realm=\"oauth2\"")
                : response;
    }
}
