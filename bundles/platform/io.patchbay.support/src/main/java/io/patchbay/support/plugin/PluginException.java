package io.patchbay.support.plugin;

import org.jspecify.annotations.Nullable;

/**
 * A plug-in threw an {@link Error} or an undeclared checked exception, or returned {@code null}.
 * The message names the bundle and the method.
 */
public final class PluginException extends RuntimeException {
    private static final long serialVersionUID = 1;

    PluginException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
