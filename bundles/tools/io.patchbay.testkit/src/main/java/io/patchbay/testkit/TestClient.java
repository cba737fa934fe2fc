package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A WAMP test client on an {@link InMemoryConnection}. It uses a real serializer and does not
 * validate outgoing messages, so tests can violate the protocol. Methods that read messages first
 * run the event loops until they are idle.
 */
public final class TestClient {
    /**
     * {@code HELLO.Details} that announce all client roles with the features that the router
     * recognizes.
     */
    public static final Dict ALL_ROLES = roles(true);

    private static final int MAX_MESSAGE_BYTES = 1 << 24;

    private final InMemoryConnection connection;
    private final MessageCodec codec;
    private long lastRequest;
    private long session;

    private TestClient(InMemoryConnection connection, Serializer serializer) {
        this.connection = connection;
        this.codec = new CodecCache().of(serializer);
    }

    /**
     * Returns {@code HELLO.Details} that announce all client roles.
     *
     * @param interruptible whether the callee announces canceling, timeouts and progressive calls
     */
    public static Dict roles(boolean interruptible) {
        return roles(
                Set.of("progressive_call_results", "progressive_call_invocations"),
                interruptible
                        ? Set.of(
                                "call_canceling",
                                "call_timeout",
                                "progressive_call_results",
                                "progressive_call_invocations")
                        : Set.of());
    }

    /**
     * Returns {@code HELLO.Details} that announce all client roles, with the given caller and
     * callee features.
     */
    public static Dict roles(Set<String> caller, Set<String> callee) {
        return Dict.of(
                "roles",
                Map.of(
                        "publisher", Map.of(),
                        "subscriber", Map.of(),
                        "caller", features(caller),
                        "callee", features(callee)));
    }

    private static Map<String, Object> features(Set<String> names) {
        return Map.of(
                "features", names.stream().collect(Collectors.toMap(name -> name, n -> true)));
    }

    public static TestClient connect(
            ConnectionAcceptor acceptor, ManualLoop loop, Serializer serializer) {
        return connect(acceptor, loop, serializer, MAX_MESSAGE_BYTES, local());
    }

    /**
     * @param maxMessageBytes the largest message that the client accepts
     */
    public static TestClient connect(
            ConnectionAcceptor acceptor,
            ManualLoop loop,
            Serializer serializer,
            int maxMessageBytes,
            ConnectionInfo info) {
        var connection = new InMemoryConnection(loop, info, maxMessageBytes);
        loop.execute(() -> connection.attach(acceptor.open(connection, serializer).orElseThrow()));
        loop.runUntilIdle();
        return new TestClient(connection, serializer);
    }

    /** Returns the metadata of a connection from the loopback address. */
    public static ConnectionInfo local() {
        return from(InetAddress.getLoopbackAddress());
    }

    public static ConnectionInfo from(InetAddress address) {
        return new ConnectionInfo(
                "memory", "test", new InetSocketAddress(address, 4711), false, List.of());
    }

    public InMemoryConnection connection() {
        return connection;
    }

    /** Joins with all roles. */
    public Message.Welcome join(String realm) {
        return join(realm, ALL_ROLES);
    }

    public Message.Welcome join(String realm, Dict details) {
        send(new Message.Hello(Uri.of(realm), details));
        lastRequest = 0;
        var welcome = next(Message.Welcome.class);
        session = welcome.session();
        return welcome;
    }

    /** Returns the ID of the most recently joined session. */
    public long session() {
        return session;
    }

    /** Sends a message, which the router receives when the event loops run. */
    public void send(Message message) {
        codec.encode(message);
        connection.deliver(codec.toBytes());
    }

    /** Sends raw bytes as one message. */
    public void sendBytes(byte[] bytes) {
        connection.deliver(bytes);
    }

    /** Allocates the next sequential request ID. */
    public long nextRequest() {
        return ++lastRequest;
    }

    /** Subscribes and returns the subscription ID. */
    public long subscribe(String topic) {
        return subscribe(topic, Dict.EMPTY);
    }

    public long subscribe(String topic, Dict options) {
        send(new Message.Subscribe(nextRequest(), options, Uri.of(topic)));
        return next(Message.Subscribed.class).subscription();
    }

    /** Registers and returns the registration ID. */
    public long register(String procedure) {
        return register(procedure, Dict.EMPTY);
    }

    public long register(String procedure, Dict options) {
        send(new Message.Register(nextRequest(), options, Uri.of(procedure)));
        return next(Message.Registered.class).registration();
    }

    /** Publishes without acknowledgement. */
    public void publish(String topic, Object... args) {
        publish(topic, Dict.EMPTY, Payload.of(args));
    }

    /** Sends PUBLISH and returns the request ID. */
    public long publish(String topic, Dict options, Payload payload) {
        long request = nextRequest();
        send(new Message.Publish(request, options, Uri.of(topic), payload));
        return request;
    }

    /** Sends CALL and returns the request ID. */
    public long call(String procedure, Object... args) {
        return call(procedure, Payload.of(args));
    }

    public long call(String procedure, Payload payload) {
        return call(procedure, Dict.EMPTY, payload);
    }

    public long call(String procedure, Dict options, Payload payload) {
        long request = nextRequest();
        send(new Message.Call(request, options, Uri.of(procedure), payload));
        return request;
    }

    public void cancel(long call, String mode) {
        send(new Message.Cancel(call, Dict.of("mode", mode)));
    }

    public void yield(long invocation, Object... args) {
        send(new Message.Yield(invocation, Dict.EMPTY, Payload.of(args)));
    }

    /** Sends a progressive result for an invocation. */
    public void yieldProgress(long invocation, Object... args) {
        send(new Message.Yield(invocation, Dict.of("progress", true), Payload.of(args)));
    }

    /** Responds to an invocation with ERROR. */
    public void fail(long invocation, String error, Object... args) {
        send(
                new Message.Error(
                        Message.INVOCATION,
                        invocation,
                        Dict.EMPTY,
                        Uri.of(error),
                        Payload.of(args)));
    }

    /** Consumes the next message and asserts that it has the given type. */
    public <M extends Message> M next(Class<M> type) {
        connection.loop().runUntilIdle();
        byte[] message = connection.pollSent();
        assertThat(message).as("a message of type %s", type.getSimpleName()).isNotNull();
        Message decoded = decode(message);
        assertThat(decoded).isInstanceOf(type);
        return type.cast(decoded);
    }

    /** Consumes all received messages. */
    public List<Message> received() {
        connection.loop().runUntilIdle();
        var messages = new ArrayList<Message>();
        byte[] message;
        while ((message = connection.pollSent()) != null) {
            messages.add(decode(message));
        }
        return messages;
    }

    /** Consumes all received messages and asserts that they have the given type. */
    public <M extends Message> List<M> received(Class<M> type) {
        List<Message> messages = received();
        assertThat(messages).hasOnlyElementsOfType(type);
        return messages.stream().map(type::cast).toList();
    }

    /** Consumes the next message without decoding it. */
    public byte[] nextBytes() {
        connection.loop().runUntilIdle();
        byte[] message = connection.pollSent();
        assertThat(message).as("a message").isNotNull();
        return message;
    }

    /** Decodes a message that was sent to this client. */
    public Message decode(byte[] message) {
        return codec.decodeTrusted(message, 0, message.length);
    }

    /** Asserts that the router has closed the transport without GOODBYE or ABORT. */
    public void expectDisconnect(CloseReason reason) {
        assertThat(received(Message.Goodbye.class)).isEmpty();
        assertThat(received(Message.Abort.class)).isEmpty();
        assertThat(connection().closeReason()).isEqualTo(reason);
    }

    /** Disconnects abruptly, without GOODBYE. */
    public void disconnect() {
        connection.disconnect();
        connection.loop().runUntilIdle();
    }
}
