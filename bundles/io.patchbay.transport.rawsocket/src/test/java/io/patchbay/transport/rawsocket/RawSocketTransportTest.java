package io.patchbay.transport.rawsocket;

import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.Transport;
import io.patchbay.testkit.TransportContract;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.IdentityHashMap;
import java.util.Map;

/** Runs the transport contract over TCP. Subclasses use other socket types. */
class RawSocketTransportTest extends TransportContract {
    private final Map<Transport, RawSocketTestServer> servers = new IdentityHashMap<>();

    @Override
    protected Transport open(ConnectionAcceptor acceptor) {
        var server = new RawSocketTestServer(acceptor, settings());
        servers.put(server.transport(), server);
        return server.transport();
    }

    @Override
    protected void deactivate(Transport transport) {
        servers.get(transport).close();
    }

    @Override
    protected final Client connect(SocketAddress address) throws IOException {
        return connectWithoutHandshake(address).handshake();
    }

    @Override
    protected final void assertRefused(SocketAddress address) throws IOException {
        try (RawClient client = connectWithoutHandshake(address)) {
            client.assertRefused(4);
        }
    }

    /** Returns the settings as alternating keys and values. */
    String[] settings() {
        return new String[0];
    }

    RawClient connectWithoutHandshake(SocketAddress address) throws IOException {
        return RawClient.connect(address);
    }
}
