package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigException;

/** Indicates that an API uses an action type that no installed bundle provides. */
public final class UnknownActionException extends ConfigException {
    private static final long serialVersionUID = 1;

    public UnknownActionException(String message, String path) {
        super(message, path, false);
    }
}
