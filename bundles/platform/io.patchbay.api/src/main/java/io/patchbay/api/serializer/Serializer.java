package io.patchbay.api.serializer;

import io.patchbay.wamp.format.Format;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A WAMP serializer, registered as an OSGi service. Unregistering it closes the sessions that use
 * it. Must be thread-safe. Its readers and writers run on event loops, parse input from
 * unauthenticated clients, and must not block.
 */
@ConsumerType
public interface Serializer extends Format {
    /** Returns the serializer ID in the RawSocket handshake, or 0 if there is none. */
    int rawSocketId();

    /** Returns whether documents are UTF-8 text, which WebSocket carries in text messages. */
    boolean isText();

    /** Returns the WebSocket subprotocol name. */
    default String subprotocol() {
        return "wamp.2." + name();
    }
}
