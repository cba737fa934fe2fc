package io.patchbay.security.operation;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.security.record.RecordReferenceException;
import io.patchbay.wamp.Uri;

/** The errors with which security operations are rejected, besides {@link ManagementError}'s. */
public final class Rejections {
    private static final String PREFIX = "bondy.error.";

    public static final Uri BAD_SIGNATURE = Uri.of(PREFIX + "bad_signature");
    static final Uri ACTIVE_USERS = Uri.of(PREFIX + "active_users");
    static final Uri INCONSISTENT = Uri.of(PREFIX + "inconsistency_error");
    static final Uri NOT_ALLOWED = Uri.of(PREFIX + "not_authorized");
    private static final Uri INVALID_DATA = Uri.of(PREFIX + "invalid_data");

    private Rejections() {}

    public static WampException notFound(String kind, Object name) {
        return ManagementError.exception(
                ManagementError.NOT_FOUND, kind + " '" + name + "' does not exist");
    }

    static WampException alreadyExists(String kind, Object name) {
        return ManagementError.exception(
                ManagementError.ALREADY_EXISTS, kind + " '" + name + "' already exists");
    }

    static WampException of(ConfigException invalid) {
        Uri error = invalid.isMissing() ? ManagementError.MISSING_REQUIRED_VALUE : INVALID_DATA;
        if (invalid instanceof RecordReferenceException reference) {
            error = Uri.of(PREFIX + reference.errorName());
        }
        String message = String.valueOf(invalid.getMessage());
        String field = invalid.path().replaceFirst("^/", "");
        return field.isEmpty()
                ? ManagementError.exception(error, message)
                : ManagementError.exception(error, message, field);
    }
}
