package io.patchbay.bench.load;

import io.patchbay.bench.net.EventLoop;
import io.patchbay.bench.net.NioConnection;
import io.patchbay.bench.net.NioConnectionHandler;
import io.patchbay.bench.net.Target;
import io.patchbay.bench.wire.Format;
import io.patchbay.bench.wire.MessageCursor;
import io.patchbay.bench.wire.MessageTemplate;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Objects;

/** A WAMP client session of the load generator. Announces all client roles. */
final class LoadSession implements NioConnectionHandler {
    private final int index;
    private final Format format;
    private final String realm;
    private final ClientCredentials credentials;
    private final Listener listener;
    private final MessageCursor cursor = new MessageCursor();
    private final long startNanos = System.nanoTime();
    private @Nullable NioConnection connection;
    private Receiver receiver = (type, body) -> {};
    private boolean joined;
    private long id;
    private long lastId;

    private LoadSession(
            int index,
            Format format,
            String realm,
            ClientCredentials credentials,
            Listener listener) {
        this.index = index;
        this.format = format;
        this.realm = realm;
        this.credentials = credentials;
        this.listener = listener;
    }

    /**
     * Starts connecting and joining the realm.
     *
     * @param source the local address, or {@code null} to let the system choose
     * @param index the index of the session in its group
     */
    static LoadSession open(
            EventLoop loop,
            Target target,
            @Nullable InetAddress source,
            int index,
            Format format,
            String realm,
            ClientCredentials credentials,
            Listener listener)
            throws IOException {
        LoadSession session = new LoadSession(index, format, realm, credentials, listener);
        session.connection = loop.connect(target, source, target.wampFraming(format), session);
        return session;
    }

    /** Starts connecting a single session with the target and options of the run. */
    static void open(LoadRun run, Listener listener) throws IOException {
        LoadOptions options = run.options();
        open(
                run.loop(),
                run.target(),
                null,
                0,
                options.format(),
                options.realm(),
                options.credentials(),
                listener);
    }

    int index() {
        return index;
    }

    /** Returns the session ID, or 0 before WELCOME. */
    long id() {
        return id;
    }

    Format format() {
        return format;
    }

    /** Returns the {@link System#nanoTime} at which the connection attempt started. */
    long startNanos() {
        return startNanos;
    }

    /** Sets the receiver of subsequent messages. */
    void setReceiver(Receiver newReceiver) {
        receiver = newReceiver;
    }

    /** Returns a new request ID. */
    long nextId() {
        return ++lastId;
    }

    void send(Object... message) {
        connection().send(format.encode(message));
    }

    void send(MessageTemplate message, long id) {
        connection().send(message, id);
    }

    /** Sends the message with a new request ID and returns that ID. */
    long request(MessageTemplate message) {
        long id = nextId();
        connection().send(message, id);
        return id;
    }

    /** Closes the connection without sending GOODBYE. */
    void disconnect() {
        connection().close();
    }

    private NioConnection connection() {
        return Objects.requireNonNull(connection);
    }

    @Override
    public void onOpen() {
        send(MessageType.HELLO, realm, credentials.helloDetails());
    }

    @Override
    public void onMessage(byte[] data, int from, int length) {
        MessageCursor body = cursor.wrap(data, from, from + length);
        format.syntax().enterArray(body);
        int type = (int) format.syntax().readNumber(body);
        if (joined && type != MessageType.ABORT && type != MessageType.GOODBYE) {
            receiver.onMessage(type, body);
        } else if (type == MessageType.WELCOME) {
            joined = true;
            id = readNumber(body);
            listener.onJoined(this);
        } else if (type == MessageType.CHALLENGE) {
            send(MessageType.AUTHENTICATE, credentials.secret(), Map.of());
        } else {
            connection().close();
            listener.onFailure("rejected or closed by the router: " + body.preview());
        }
    }

    /** Reads the next element of a message as a number. */
    long readNumber(MessageCursor body) {
        return format.syntax().readNumber(body);
    }

    /** Reads the request ID of an ERROR message. */
    long readErrorRequestId(MessageCursor body) {
        readNumber(body);
        return readNumber(body);
    }

    @Override
    public void onFailure(String reason) {
        listener.onFailure(reason);
    }

    /** Listener for session lifecycle events. */
    interface Listener {
        void onJoined(LoadSession session);

        /** Called when the session fails to open or ends unexpectedly. */
        void onFailure(String reason);
    }

    /** Receives the messages of an established session. */
    interface Receiver {
        /**
         * Handles a message. {@code body} is positioned after the message type and is valid only
         * during this call.
         */
        void onMessage(int type, MessageCursor body);
    }
}
