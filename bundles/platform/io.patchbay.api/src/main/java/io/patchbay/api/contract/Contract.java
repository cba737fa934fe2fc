package io.patchbay.api.contract;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The description of a procedure, topic or error. Its maps must not be modified.
 *
 * @param uri a pattern, unless {@code match} is {@link MatchPolicy#EXACT}
 * @param description text for readers, or an empty string
 * @param arguments the payload of a call, event or error
 * @param result the payload of a procedure's final result
 * @param errors the errors with which a procedure may fail
 * @param isEnforced whether the router rejects payloads that violate the schemas
 * @param extensions the members of the entry whose names start with {@code x-}, as JSON values
 */
public record Contract(
        Kind kind,
        Uri uri,
        MatchPolicy match,
        String description,
        PayloadSchema arguments,
        PayloadSchema result,
        List<Uri> errors,
        boolean isEnforced,
        Map<String, Object> extensions) {

    /** What a contract describes. */
    public enum Kind {
        PROCEDURE,
        TOPIC,
        ERROR;

        /** Returns the name in interface documents. */
        public String wireName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Contract {
        errors = List.copyOf(errors);
    }
}
