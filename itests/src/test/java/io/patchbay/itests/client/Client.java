package io.patchbay.itests.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A blocking WAMP client that joins {@code realm1} by default. Any thread may send, but only one
 * may receive.
 */
public final class Client implements AutoCloseable {
    private static final Map<String, Object> ROLES =
            Map.of(
                    "publisher", Map.of(),
                    "subscriber", Map.of(),
                    "caller", Map.of(),
                    "callee", Map.of());

    private final ClientConnection connection;
    private final Format format;
    private long session;
    private long lastRequest;

    private Client(ClientConnection connection, Format format) {
        this.connection = connection;
        this.format = format;
    }

    /** Opens a connection. */
    @FunctionalInterface
    public interface Transport {
        ClientConnection connect(int port, Format format) throws IOException;
    }

    public static Client overRawSocket(int port, Format format) throws IOException {
        return join(RawSocketClientConnection::connect, port, format);
    }

    public static Client overWebSocket(int port, Format format) throws IOException {
        return join(WebSocketClientConnection::connect, port, format);
    }

    /** Connects, sends HELLO and waits for WELCOME. */
    public static Client join(Transport transport, int port, Format format) throws IOException {
        Client client = wrap(transport.connect(port, format), format);
        client.hello();
        client.session = (long) client.expect(Wamp.WELCOME).get(1);
        return client;
    }

    /** Wraps a connection without sending HELLO. */
    public static Client wrap(ClientConnection connection, Format format) {
        return new Client(connection, format);
    }

    public void hello() throws IOException {
        send(Wamp.HELLO, "realm1", Map.of("roles", ROLES));
    }

    public long session() {
        return session;
    }

    public ClientConnection connection() {
        return connection;
    }

    /** Sends a message with the given elements. */
    public void send(Object... message) throws IOException {
        connection.send(format.write(List.of(message)));
    }

    /** Sends a request with the next request ID as its second element and returns that ID. */
    public synchronized long request(long type, Object... rest) throws IOException {
        var message = new ArrayList<Object>();
        message.add(type);
        message.add(++lastRequest);
        message.addAll(List.of(rest));
        connection.send(format.write(message));
        return lastRequest;
    }

    /** Returns the next message, or {@code null} if the router has closed the connection. */
    public List<Object> receive() throws IOException {
        byte[] message = connection.receive();
        return message == null ? null : format.read(message);
    }

    /** Returns the next message, asserting that it has the given type. */
    public List<Object> expect(long type) throws IOException {
        List<Object> message = receive();
        if (message == null || (long) message.get(0) != type) {
            throw new AssertionError("expected message " + type + " but got " + message);
        }
        return message;
    }

    /** Expects the router to close the connection without another message, such as GOODBYE. */
    public void expectDisconnect() throws IOException {
        List<Object> unexpected = receive();
        if (unexpected != null) {
            throw new AssertionError("expected end of stream but got " + unexpected);
        }
        close();
    }

    public long register(String procedure) throws IOException {
        request(Wamp.REGISTER, Map.of(), procedure);
        return (long) expect(Wamp.REGISTERED).get(2);
    }

    public long subscribe(String topic) throws IOException {
        request(Wamp.SUBSCRIBE, Map.of(), topic);
        return (long) expect(Wamp.SUBSCRIBED).get(2);
    }

    /** Verifies call routing by registering a procedure, calling it and checking the result. */
    public void assertSelfCall() throws IOException {
        String procedure = "com.example.self." + session;
        long registration = register(procedure);
        request(Wamp.CALL, Map.of(), procedure, List.of("ping"));
        send(Wamp.YIELD, expect(Wamp.INVOCATION).get(1), Map.of(), List.of("pong"));
        List<Object> result = expect(Wamp.RESULT);
        if (!result.get(3).equals(List.of("pong"))) {
            throw new AssertionError("expected pong but got " + result);
        }
        request(Wamp.UNREGISTER, registration);
        expect(Wamp.UNREGISTERED);
    }

    /** Closes the connection without GOODBYE. */
    @Override
    public void close() {
        try {
            connection.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
