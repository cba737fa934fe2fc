package io.patchbay.api.intercept;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import java.util.Objects;

/** The decision of an {@link Interceptor} on one message. Immutable. */
public sealed interface Verdict {
    /** Passes the message on unchanged. */
    static Verdict accept() {
        return new Accept("");
    }

    /** Passes the message on with another payload. */
    static Verdict replace(Payload payload) {
        return new Replace(payload);
    }

    /** Rejects the message with an error that has no keyword arguments. */
    static Verdict reject(Uri error, String message) {
        return new Reject(error, message, Dict.EMPTY);
    }

    /**
     * Passes the message on unchanged.
     *
     * @param note shown to operators in a trace, or an empty string
     */
    record Accept(String note) implements Verdict {
        public Accept {
            Objects.requireNonNull(note, "note");
        }
    }

    /**
     * Passes the message on with another payload.
     *
     * @param payload has the values of {@link Payload#of(java.util.List, java.util.Map)}, and no
     *     keyword arguments in payload passthru mode
     */
    record Replace(Payload payload) implements Verdict {
        public Replace {
            Objects.requireNonNull(payload, "payload");
        }
    }

    /**
     * Rejects the message. The caller gets an ERROR, and so does a publisher that asked for an
     * acknowledgement. A call that is still running is interrupted. A bridge makes the record a
     * dead letter at once after {@code wamp.error.invalid_argument} or {@code
     * wamp.error.not_authorized}.
     *
     * @param error the URI of the ERROR, such as {@code wamp.error.invalid_argument}
     * @param message the ERROR's only positional argument, which also appears in traces and is
     *     truncated if it is long
     * @param kwargs the ERROR's keyword arguments
     */
    record Reject(Uri error, String message, Dict kwargs) implements Verdict {
        /**
         * @throws IllegalArgumentException if the error is not a valid URI
         */
        public Reject {
            Objects.requireNonNull(message, "message");
            Objects.requireNonNull(kwargs, "kwargs");
            if (!error.isValid(UriRule.LOOSE)) {
                throw new IllegalArgumentException("'" + error + "' is not a valid error URI");
            }
        }
    }
}
