package io.patchbay.transport.websocket;

import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.Transport;
import io.patchbay.testkit.TransportContract;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.IdentityHashMap;
import java.util.Map;

/** Runs the transport contract over TCP. Subclasses use other socket types. */
class WebSocketTransportTest extends TransportContract {
    private final Map<Transport, WebSocketTestServer> servers = new IdentityHashMap<>();

    @Override
    protected Transport open(ConnectionAcceptor acceptor) {
        var server = new WebSocketTestServer(acceptor, settings());
        servers.put(server.asTransport(), server);
        return server.asTransport();
    }

    @Override
    protected void deactivate(Transport transport) {
        servers.get(transport).close();
    }

    @Override
    protected final Client connect(SocketAddress address) throws IOException {
        WsClient client = connectWithoutHandshake(address);
        client.upgrade("msgpack");
        return client;
    }

    @Override
    protected final void assertRefused(SocketAddress address) throws IOException {
        try (WsClient client = connectWithoutHandshake(address)) {
            client.upgrade("msgpack");
            client.assertCloseFrame(CloseCode.TRY_AGAIN_LATER);
            client.write(WsClient.close(CloseCode.TRY_AGAIN_LATER, ""));
            client.assertClosed();
        }
    }

    /** Returns the settings as alternating keys and values. */
    String[] settings() {
        return new String[0];
    }

    WsClient connectWithoutHandshake(SocketAddress address) throws IOException {
        return WsClient.connect(address);
    }
}
