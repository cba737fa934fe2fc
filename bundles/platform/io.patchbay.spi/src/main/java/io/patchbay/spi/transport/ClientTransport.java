package io.patchbay.spi.transport;

import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An OSGi service of a transport that opens client connections to other routers. Thread-safe and
 * non-blocking.
 */
@ConsumerType
public interface ClientTransport {
    /** Returns an event loop for a new connection, chosen round-robin. */
    EventLoopExecutor loop();

    /**
     * Connects and negotiates the serializer. Exactly one of the callbacks is called, once, on the
     * given event loop.
     *
     * @param client provides the certificates, the proxy and the connect timeout
     * @param loop an event loop returned by {@link #loop}
     * @param onOpen receives the connection and returns the handler for inbound messages
     * @param onFailure receives the cause if the connection cannot be established
     */
    void connect(
            ConnectOptions options,
            OutboundClient client,
            Serializer serializer,
            EventLoopExecutor loop,
            Function<Connection, ConnectionHandler> onOpen,
            Consumer<Throwable> onFailure);
}
