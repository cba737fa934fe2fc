package io.patchbay.mcp;

import io.modelcontextprotocol.spec.McpSchema;
import io.modelcontextprotocol.spec.McpSchema.ErrorCodes;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.Map;

/** Ends a request with an HTTP error status and a JSON-RPC error that has no ID. */
final class HttpRejection extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final int code;

    HttpRejection(int status, String message) {
        this(status, ErrorCodes.INVALID_REQUEST, message);
    }

    HttpRejection(int status, int code, String message) {
        super(message, null, false, false);
        this.status = status;
        this.code = code;
    }

    /** Tells the client to start a new session. Also hides the sessions of other users. */
    static HttpRejection unknownSession() {
        return new HttpRejection(404, "the session is unknown or has ended");
    }

    /** Translates the ABORT of a login, without telling why a token is invalid. */
    static HttpRejection ofLogin(WampException abort) {
        Uri reason = abort.error();
        if (reason.equals(ManagementError.TOO_MANY_REQUESTS)) {
            return new HttpRejection(429, abort.text());
        }
        if (reason.equals(WampException.QUOTA_EXCEEDED)) {
            return new HttpRejection(429, "a quota of the realm is exceeded");
        }
        return reason.equals(WampError.UNAVAILABLE)
                ? new HttpRejection(503, "the realm is temporarily unavailable")
                : new HttpRejection(401, "the token is not accepted");
    }

    int status() {
        return status;
    }

    HttpResponse response() {
        var error = Map.of("code", code, "message", String.valueOf(getMessage()));
        byte[] body = McpJson.write(Map.of("jsonrpc", McpSchema.JSONRPC_VERSION, "error", error));
        return HttpResponse.of(status, McpJson.MEDIA_TYPE, body);
    }
}
