package io.patchbay.transport.http.longpoll;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.Transport;
import io.patchbay.testkit.TransportContract;
import io.patchbay.testsupport.HttpTransportClient;
import io.patchbay.testsupport.RawHttpConnection;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.IdentityHashMap;
import java.util.Map;

class LongPollTransportTest extends TransportContract {
    private final Map<Transport, LongPollTestServer> servers = new IdentityHashMap<>();

    @Override
    protected Transport open(ConnectionAcceptor acceptor) {
        var server = new LongPollTestServer(acceptor);
        servers.put(server.listener(), server);
        return server.listener();
    }

    @Override
    protected void deactivate(Transport transport) {
        servers.get(transport).close();
    }

    @Override
    protected Client connect(SocketAddress address) throws IOException {
        return new LongPollClient(address, "wamp.2.msgpack");
    }

    @Override
    protected void assertRefused(SocketAddress address) throws IOException {
        try (var http = new RawHttpConnection(address)) {
            var response = HttpTransportClient.open(http, LongPollClient.PATH, "wamp.2.json");

            assertThat(response.status()).isEqualTo(503);
        }
    }
}
