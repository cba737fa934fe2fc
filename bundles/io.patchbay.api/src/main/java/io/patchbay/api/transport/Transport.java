package io.patchbay.api.transport;

import org.osgi.annotation.versioning.ConsumerType;

import java.net.SocketAddress;
import java.util.List;

/** A transport listener, registered as an OSGi service while it is running. Must be thread-safe. */
@ConsumerType
public interface Transport {
    /** Returns the name shown to operators, for example {@code rawsocket-default}. */
    String name();

    /** Returns the bound addresses, or an empty list after {@link #stopAccepting}. */
    List<SocketAddress> addresses();

    /**
     * Closes the listening sockets and blocks until they are closed. Established connections stay
     * open.
     */
    void stopAccepting();
}
