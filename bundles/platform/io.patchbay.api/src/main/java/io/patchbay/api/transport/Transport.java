package io.patchbay.api.transport;

import org.osgi.annotation.versioning.ConsumerType;

import java.net.SocketAddress;
import java.util.List;
import java.util.Map;

/** A transport listener, registered as an OSGi service while it is running. Must be thread-safe. */
@ConsumerType
public interface Transport {
    /** Returns the name shown to operators, for example {@code rawsocket-default}. */
    String name();

    /** Returns the bound addresses, or an empty list after {@link #stopAccepting}. */
    List<SocketAddress> addresses();

    /**
     * Returns the URLs that clients on this host can use, for the startup summary and the command
     * line.
     *
     * @return the kind of endpoint, such as {@code websocket} or {@code admin}, by URL
     */
    default Map<String, String> urls() {
        return Map.of();
    }

    /**
     * Closes the listening sockets and blocks until they are closed. Established connections stay
     * open.
     */
    void stopAccepting();
}
