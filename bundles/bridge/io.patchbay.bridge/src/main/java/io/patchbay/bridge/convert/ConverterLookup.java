package io.patchbay.bridge.convert;

import io.patchbay.bridge.spec.EncodingSpec;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.support.health.Cause;

/**
 * Opens the encodings that plug-ins provide. The implementation is responsible for closing them.
 */
@FunctionalInterface
public interface ConverterLookup {
    /** A lookup without plug-ins. */
    ConverterLookup NONE =
            spec -> {
                throw notInstalled(spec);
            };

    /**
     * Opens an encoding that is not built in.
     *
     * @throws ConnectorException if its converter is currently unavailable
     */
    PayloadEncoding open(EncodingSpec spec);

    static ConnectorException notInstalled(EncodingSpec spec) {
        return new ConnectorException(Cause.missingPlugin("converter", spec.type()), null);
    }
}
