package io.patchbay.itests.chaos;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/** Keeps a procedure registered on one node, and records whether another node knows it. */
final class RouteProbe implements AutoCloseable {
    private static final String PROCEDURE = "com.chaos.probe";

    private final List<InetSocketAddress> nodes;
    private final History history;
    private final Client callee;
    private final long registered;

    RouteProbe(List<InetSocketAddress> nodes, int calleeNode, History history) throws IOException {
        this.nodes = nodes;
        this.history = history;
        this.callee = join(calleeNode);
        callee.register(PROCEDURE);
        this.registered = System.nanoTime();
    }

    private Client join(int node) throws IOException {
        return Client.join(
                (port, format) -> RawSocketClientConnection.connect(nodes.get(node), format),
                0,
                Format.JSON);
    }

    /** Looks the procedure up, and returns whether the node has answered. */
    boolean isAnswered(int node) {
        long start = System.nanoTime();
        try (Client client = join(node)) {
            client.request(Wamp.CALL, Map.of(), "wamp.registration.lookup", List.of(PROCEDURE));
            List<Object> result = client.expect(Wamp.RESULT);
            boolean isFound = Caller.list(result.get(3)).getFirst() != null;
            history.add(new History.Lookup(node, registered, start, isFound));
            return true;
        } catch (IOException | AssertionError unavailable) {
            return false;
        }
    }

    @Override
    public void close() {
        callee.close();
    }
}
