package io.patchbay.api.transport;

import io.patchbay.api.serializer.Serializer;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.Optional;

/** The OSGi service of the core to which transports hand new connections. */
@ProviderType
public interface ConnectionAcceptor {
    /** Returns the currently available serializers. Thread-safe. */
    Collection<Serializer> serializers();

    /**
     * Accepts a connection whose serializer has been negotiated. Must be called on the connection's
     * event loop.
     *
     * @return the handler for inbound messages, or empty if the router accepts no more connections;
     *     the transport must then reject the client
     */
    Optional<ConnectionHandler> open(Connection connection, Serializer serializer);
}
