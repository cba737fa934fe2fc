package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A callee that returns "hello" to every call until its connection closes. */
final class Greeter {
    static final String PROCEDURE = "com.example.greet";

    private Greeter() {}

    /**
     * Joins a realm and registers the procedure.
     *
     * @param user an authid for the {@code trust} method, or {@code anonymous}
     */
    static void join(int port, String realm, String user) throws IOException {
        var details = new HashMap<String, Object>(Map.of("roles", Map.of("callee", Map.of())));
        if (!user.equals("anonymous")) {
            details.put("authmethods", List.of("trust"));
            details.put("authid", user);
        }
        Client client =
                Client.wrap(RawSocketClientConnection.connect(port, Format.JSON), Format.JSON);
        client.send(Wamp.HELLO, realm, details);
        client.expect(Wamp.WELCOME);
        client.register(PROCEDURE);
        Thread.ofPlatform().daemon().start(() -> serve(client));
    }

    private static void serve(Client client) {
        while (true) {
            try {
                List<Object> message = client.receive();
                if (message == null) {
                    return;
                }
                client.send(Wamp.YIELD, message.get(1), Map.of(), List.of("hello"));
            } catch (SocketTimeoutException e) {
                // Idle; keep waiting for calls.
            } catch (IOException e) {
                return;
            }
        }
    }

    /** Waits until a call to the procedure succeeds. */
    static void await(Caller caller) {
        eventually().until(() -> caller.call(PROCEDURE).args().equals(List.of("hello")));
    }
}
