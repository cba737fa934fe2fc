package io.patchbay.itests.fuzz;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * A well-behaved session that runs alongside the fuzz clients. Every event it receives from their
 * topics must be well-formed, and every call to its own procedure must succeed.
 */
final class CanarySession implements AutoCloseable {
    private final Client client;
    private final String procedure;
    private long results;
    private long events;

    private CanarySession(Client client) {
        this.client = client;
        this.procedure = "com.example.witness." + client.session();
    }

    static CanarySession join(Client.Transport transport, int port, Format format)
            throws IOException {
        var canary = new CanarySession(Client.join(transport, port, format));
        canary.client.register(canary.procedure);
        for (int i = 0; i < MessageGenerator.TOPICS; i++) {
            canary.client.request(Wamp.SUBSCRIBE, Map.of(), MessageGenerator.topic(i));
            canary.await(Wamp.SUBSCRIBED);
        }
        return canary;
    }

    /**
     * Calls the session's own procedure and waits for the result.
     *
     * @throws java.net.SocketTimeoutException if the router does not respond
     * @throws RuntimeException if a malformed message arrives
     */
    void call() throws IOException {
        client.request(Wamp.CALL, Map.of(), procedure, List.of(results));
        client.send(Wamp.YIELD, await(Wamp.INVOCATION).get(1), Map.of(), List.of(results));
        List<?> arguments = (List<?>) await(Wamp.RESULT).get(3);
        if (!arguments.equals(List.of(results))) {
            throw new AssertionError("expected " + results + " but got " + arguments);
        }
        results++;
    }

    private List<Object> await(long type) throws IOException {
        for (List<Object> m = client.receive(); m != null; m = client.receive()) {
            if (m.get(0).equals(type)) {
                return m;
            } else if (!m.get(0).equals(Wamp.EVENT)) {
                throw new AssertionError("expected message " + type + " but got " + m);
            }
            events++;
        }
        throw new AssertionError("expected message " + type + " but the session ended");
    }

    long results() {
        return results;
    }

    long events() {
        return events;
    }

    @Override
    public void close() {
        client.close();
    }
}
