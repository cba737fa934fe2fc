package io.patchbay.security.record;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

/** A name that is taken or refers to no record. The management API has an error URI per reason. */
public final class RecordReferenceException extends ConfigException {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    /** The machine-readable cause. */
    public enum Reason {
        EXISTS,
        NO_SUCH_GROUP,
        NO_SUCH_USER,
        NO_SUCH_ROLE
    }

    RecordReferenceException(ConfigReader name, String expected, Reason reason) {
        super(name.invalid(expected).getMessage(), name.path(), false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
