package io.patchbay.itests.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * A blocking session for calling procedures, either anonymous or authenticated by the {@code trust}
 * method.
 */
public final class Caller implements AutoCloseable {
    private static final Map<String, Object> ROLES =
            Map.of(
                    "caller", Map.of(),
                    "callee", Map.of(),
                    "subscriber", Map.of(),
                    "publisher", Map.of());

    private final Client client;
    private final Queue<Event> events = new ArrayDeque<>();

    private Caller(Client client) {
        this.client = client;
    }

    /**
     * The RESULT or ERROR of a call.
     *
     * @param error the error URI, or {@code null} on success
     */
    public record Response(String error, List<Object> args, Map<String, Object> kwargs) {}

    /** A received event. */
    public record Event(long subscription, List<Object> args) {}

    /**
     * Joins a realm over RawSocket.
     *
     * @param user the authid, or {@code anonymous}
     */
    public static Caller join(int port, String realm, String user) throws IOException {
        return join(RawSocketClientConnection.connect(port, Format.JSON), realm, user);
    }

    /**
     * Joins a realm over an open connection.
     *
     * @param link a connection that uses JSON
     */
    public static Caller join(ClientConnection link, String realm, String user) throws IOException {
        boolean isAnonymous = user.equals("anonymous");
        Client client = Client.wrap(link, Format.JSON);
        client.send(
                Wamp.HELLO,
                realm,
                isAnonymous
                        ? Map.of("roles", ROLES)
                        : Map.of("roles", ROLES, "authmethods", List.of("trust"), "authid", user));
        client.expect(Wamp.WELCOME);
        return new Caller(client);
    }

    public Response call(String procedure, Object... args) throws IOException {
        return call(procedure, List.of(args), Map.of());
    }

    public Response call(String procedure, List<?> args, Map<String, ?> kwargs) throws IOException {
        client.request(Wamp.CALL, Map.of(), procedure, args, kwargs);
        List<Object> message = nextNonEvent();
        if (message == null) {
            throw new EOFException("the connection was closed during a call of " + procedure);
        }
        boolean isError = (long) message.get(0) == Wamp.ERROR;
        int argsIndex = isError ? 5 : 3;
        var response =
                new Response(
                        isError ? (String) message.get(4) : null,
                        message.size() > argsIndex ? list(message.get(argsIndex)) : List.of(),
                        message.size() > argsIndex + 1
                                ? dict(message.get(argsIndex + 1))
                                : Map.of());
        if (!isError) {
            OperationCoverage.markCovered(procedure, response.args());
        }
        return response;
    }

    /**
     * Calls a procedure, asserts success and returns the first result argument, or {@code null} if
     * there is none.
     */
    public Object result(String procedure, Object... args) throws IOException {
        Response response = call(procedure, args);
        assertThat(response.error()).as("%s: %s", procedure, response).isNull();
        return response.args().isEmpty() ? null : response.args().get(0);
    }

    public long subscribe(String topic) throws IOException {
        return subscribe(topic, Map.of());
    }

    public long subscribe(String topic, Map<String, Object> options) throws IOException {
        client.request(Wamp.SUBSCRIBE, options, topic);
        return (long) nextNonEvent().get(2);
    }

    /** Subscribes to all topics at once, and returns the URIs of the errors. */
    public List<Object> subscribeErrors(List<String> topics) throws IOException {
        for (String topic : topics) {
            client.request(Wamp.SUBSCRIBE, Map.of(), topic);
        }
        var errors = new ArrayList<Object>();
        for (int i = 0; i < topics.size(); i++) {
            List<Object> response = nextNonEvent();
            if (!response.get(0).equals((long) Wamp.SUBSCRIBED)) {
                errors.add(response.get(4));
            }
        }
        return errors;
    }

    public long register(String procedure) throws IOException {
        client.request(Wamp.REGISTER, Map.of(), procedure);
        return (long) nextNonEvent().get(2);
    }

    /** Answers every invocation with the value, until the connection closes. */
    public void answerAll(Object value) {
        try {
            for (var message = client.receive(); message != null; message = client.receive()) {
                if (message.getFirst().equals(Wamp.INVOCATION)) {
                    client.send(Wamp.YIELD, message.get(1), Map.of(), List.of(value));
                }
            }
        } catch (SocketTimeoutException e) {
            answerAll(value);
        } catch (IOException e) {
            // The connection is closed.
        }
    }

    /** Publishes an event and waits for the acknowledgement. */
    public void publish(String topic, Object... args) throws IOException {
        client.request(Wamp.PUBLISH, Map.of("acknowledge", true), topic, List.of(args));
        assertThat(nextNonEvent().get(0)).isEqualTo((long) Wamp.PUBLISHED);
    }

    /** Sends a REGISTER and returns the error URI, or null if it succeeds. */
    public Object registerError(String procedure) throws IOException {
        client.request(Wamp.REGISTER, Map.of(), procedure);
        return errorOf(nextNonEvent());
    }

    /** Sends a PUBLISH and returns the error URI, or null if it succeeds. */
    public Object publishError(String topic) throws IOException {
        client.request(Wamp.PUBLISH, Map.of("acknowledge", true), topic);
        return errorOf(nextNonEvent());
    }

    private static Object errorOf(List<Object> response) {
        return response.getFirst().equals(Wamp.ERROR) ? response.get(4) : null;
    }

    /** Returns the next buffered event, or waits for one. */
    public Event event() throws IOException {
        while (events.isEmpty()) {
            events.add(event(client.expect(Wamp.EVENT)));
        }
        return events.remove();
    }

    /**
     * Waits for the next message other than EVENT and returns whether the router closed the
     * session.
     */
    public boolean awaitClosed() throws IOException {
        List<Object> message = nextNonEvent();
        return message == null || (long) message.get(0) == Wamp.GOODBYE;
    }

    /** Returns the next message other than EVENT, buffering any events. */
    private List<Object> nextNonEvent() throws IOException {
        List<Object> message = client.receive();
        while (message != null && (long) message.get(0) == Wamp.EVENT) {
            events.add(event(message));
            message = client.receive();
        }
        return message;
    }

    private static Event event(List<Object> message) {
        return new Event(
                (long) message.get(1), message.size() > 4 ? list(message.get(4)) : List.of());
    }

    @SuppressWarnings("unchecked")
    public static List<Object> list(Object value) {
        return (List<Object>) value;
    }

    @SuppressWarnings("unchecked")
    public static Map<String, Object> dict(Object value) {
        return (Map<String, Object>) value;
    }

    /** Closes the connection without GOODBYE. */
    @Override
    public void close() {
        client.close();
    }
}
