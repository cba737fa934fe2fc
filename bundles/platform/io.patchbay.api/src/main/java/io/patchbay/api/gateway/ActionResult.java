package io.patchbay.api.gateway;

import io.patchbay.api.http.HttpResponse;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/** The result of a gateway action. */
public sealed interface ActionResult {
    /**
     * A success, rendered by the operation's {@code response.on_result}.
     *
     * @param result the value of {@code action.result} in expressions
     */
    record Succeeded(Map<String, Object> result) implements ActionResult {}

    /**
     * A failure, rendered by the operation's {@code response.on_error}.
     *
     * @param error the value of {@code action.error} in expressions; besides any other fields it
     *     contains {@code status_code}, or {@code error_uri}, which is mapped to a status
     * @param cause the underlying exception, which is logged but hidden from the client, or {@code
     *     null}
     */
    record Failed(Map<String, Object> error, @Nullable Throwable cause) implements ActionResult {
        public Failed(Map<String, Object> error) {
            this(error, null);
        }
    }

    /** A response supplied by the action itself. */
    record DirectResponse(HttpResponse response) implements ActionResult {}
}
