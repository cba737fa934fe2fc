package io.patchbay.security.record;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

/** A name that is taken or refers to no record. The management API has an error URI per reason. */
public final class RecordReferenceException extends ConfigException {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    /** The machine-readable cause. Its lower-case name ends the error URI. */
    public enum Reason {
        ALREADY_EXISTS,
        NO_SUCH_GROUPS,
        NO_SUCH_USERS,
        UNKNOWN_ROLES
    }

    public RecordReferenceException(ConfigReader name, String expected, Reason reason) {
        super(name.invalid(expected).getMessage(), name.path(), false);
        this.reason = reason;
    }

    /** Returns the last component of the error URI. */
    public String errorName() {
        return EnumNames.of(reason);
    }
}
