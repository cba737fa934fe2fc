package io.patchbay.security.operation;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.security.record.RecordReferenceException;
import io.patchbay.wamp.Uri;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Indicates that an operation was rejected. The message is returned to the caller. Has no stack
 * trace.
 */
public final class OperationRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final String PREFIX = "bondy.error.";

    public static final String ALREADY_EXISTS = PREFIX + "already_exists";
    public static final String ACTIVE_USERS = PREFIX + "active_users";
    public static final String INCONSISTENT = PREFIX + "inconsistency_error";
    public static final String INVALID_DATA = PREFIX + "invalid_data";
    public static final String INVALID_VALUE = PREFIX + "invalid_value";
    public static final String MISSING = PREFIX + "missing_required_value";
    public static final String NO_SUCH_USERS = PREFIX + "no_such_users";
    public static final String NOT_ALLOWED = PREFIX + "not_authorized";
    public static final String NOT_FOUND = PREFIX + "not_found";
    public static final String TOO_MANY_REQUESTS = PREFIX + "too_many_requests";
    public static final String BAD_SIGNATURE = PREFIX + "bad_signature";

    private final String error;
    private final String field;

    /**
     * @param error the URI of the error
     */
    public OperationRejectedException(String error, String message) {
        this(error, message, "");
    }

    /**
     * @param error the URI of the error
     * @param field the path of the invalid field; empty if the error concerns the whole request
     */
    public OperationRejectedException(String error, String message, String field) {
        super(message, null, false, false);
        this.error = error;
        this.field = field;
    }

    public static OperationRejectedException notFound(String kind, Object name) {
        return new OperationRejectedException(NOT_FOUND, kind + " '" + name + "' does not exist");
    }

    static OperationRejectedException alreadyExists(String kind, Object name) {
        return new OperationRejectedException(
                ALREADY_EXISTS, kind + " '" + name + "' already exists");
    }

    static OperationRejectedException of(ConfigException invalid) {
        String error = invalid.isMissing() ? MISSING : INVALID_DATA;
        if (invalid instanceof RecordReferenceException reference) {
            error = PREFIX + reference.errorName();
        }
        return new OperationRejectedException(
                error, invalid.getMessage(), invalid.path().replaceFirst("^/", ""));
    }

    /** Converts a rejection to the error of a management procedure, and keeps other failures. */
    public static <T> CompletionStage<T> toWampError(Throwable failure) {
        if (!(WampException.unwrap(failure) instanceof OperationRejectedException rejection)) {
            return CompletableFuture.failedStage(failure);
        }
        Uri error = Uri.of(rejection.error);
        String message = String.valueOf(rejection.getMessage());
        return CompletableFuture.failedStage(
                rejection.field.isEmpty()
                        ? ManagementError.exception(error, message)
                        : ManagementError.exception(error, message, rejection.field));
    }

    public String field() {
        return field;
    }

    public String error() {
        return error;
    }
}
