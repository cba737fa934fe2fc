package io.patchbay.bench.micro;

import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.bench.wire.ByteArrayBuilder;
import io.patchbay.bench.wire.Format;
import io.patchbay.bench.wire.MessageCursor;
import io.patchbay.bench.wire.MessageTemplate;
import io.patchbay.wamp.Message;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A client on an in-memory connection. It allocates nothing in steady state, so all measured
 * allocations are the router's.
 */
final class MemoryClient implements Connection {
    private final InlineEventLoop loop;
    private final Format format;
    private final ConnectionInfo info =
            new ConnectionInfo(
                    "memory",
                    "memory",
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                    false,
                    List.of());
    private final ByteArrayBuilder outgoing = new ByteArrayBuilder();
    private final ByteArrayBuilder incoming = new ByteArrayBuilder();
    private final MessageCursor cursor = new MessageCursor();
    private @Nullable ConnectionHandler handler;
    private long lastId;
    private long receivedCount;

    MemoryClient(InlineEventLoop loop, Format format) {
        this.loop = loop;
        this.format = format;
    }

    void attach(ConnectionHandler routerHandler) {
        handler = routerHandler;
    }

    /** Joins the realm with the given identity. */
    void join(Identity identity) {
        Map<String, Object> roles =
                Map.of(
                        "caller",
                        Map.of(),
                        "callee",
                        Map.of(),
                        "publisher",
                        Map.of(),
                        "subscriber",
                        Map.of());
        Map<String, Object> details =
                Map.of(
                        "roles",
                        roles,
                        "authid",
                        identity.authid(),
                        "authmethods",
                        List.of(identity.authmethod()));
        deliver(format.encode(Message.HELLO, MemoryRouter.REALM, details));
        expect(Message.WELCOME);
    }

    /**
     * Sends {@code [type, new request ID, rest…]} and expects an immediate response of type {@code
     * responseType}.
     */
    void request(int type, int responseType, Object... rest) {
        request(MessageTemplate.of(format, type, rest));
        expect(responseType);
    }

    /** Sends the message with a new request ID. */
    void request(MessageTemplate message) {
        send(message, ++lastId);
    }

    void send(MessageTemplate message, long id) {
        outgoing.clear();
        message.write(outgoing, id);
        router().receive(outgoing.array(), 0, outgoing.size());
        loop.drain();
    }

    private void deliver(byte[] message) {
        router().receive(message, 0, message.length);
        loop.drain();
    }

    private ConnectionHandler router() {
        return Objects.requireNonNull(handler);
    }

    /** Checks the type of the last received message and returns its first ID. */
    long expect(int type) {
        MessageCursor message = cursor.wrap(incoming.array(), 0, incoming.size());
        format.syntax().enterArray(message);
        if (format.syntax().readNumber(message) != type) {
            throw new IllegalStateException(
                    "expected a message of type " + type + ", got " + message.preview());
        }
        return format.syntax().readNumber(message);
    }

    long receivedCount() {
        return receivedCount;
    }

    @Override
    public EventLoopExecutor loop() {
        return loop;
    }

    @Override
    public ConnectionInfo info() {
        return info;
    }

    @Override
    public int maxMessageBytes() {
        return 16 << 20;
    }

    @Override
    public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        receivedCount++;
        incoming.clear();
        incoming.put(head, 0, headLength);
        incoming.put(tail, tailOffset, tailLength);
    }

    @Override
    public long pendingBytes() {
        return 0;
    }

    @Override
    public void setReading(boolean on) {}

    @Override
    public void close(CloseReason reason) {
        MessageCursor message = cursor.wrap(incoming.array(), 0, incoming.size());
        throw new IllegalStateException(
                "connection closed by the router: "
                        + reason
                        + "; last message: "
                        + message.preview());
    }
}
