package io.patchbay.bridge.queue;

/** Thrown when a serializer is not installed, or is not yet bound to the bridge. */
public final class SerializerUnavailableException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    SerializerUnavailableException(String name) {
        super("serializer " + name + " is unavailable");
    }
}
