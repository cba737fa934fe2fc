package io.patchbay.itests.distribution;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.itests.client.ClientConnection;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.WebSocketClientConnection;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;

/**
 * A client that supports any serializer by using the router's own codecs. The serializers' tests
 * cover compatibility with other implementations.
 */
final class CodecClient implements AutoCloseable {
    private static final Map<String, Object> ROLES =
            Map.of(
                    "publisher", Map.of(),
                    "subscriber", Map.of(),
                    "caller", Map.of(),
                    "callee", Map.of());

    private final ClientConnection connection;
    private final MessageCodec codec;
    private long lastRequest;

    private CodecClient(ClientConnection connection, Serializer serializer) {
        this.connection = connection;
        this.codec = new CodecCache().of(serializer);
    }

    static CodecClient overRawSocket(RouterProcess router, Serializer serializer)
            throws IOException {
        int port = router.port("rawsocket-default");
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        return new CodecClient(
                RawSocketClientConnection.connect(address, serializer.rawSocketId()), serializer);
    }

    static CodecClient overWebSocket(RouterProcess router, Serializer serializer)
            throws IOException {
        return new CodecClient(
                WebSocketClientConnection.connect(
                        router.port("http-public"), serializer.subprotocol(), serializer.isText()),
                serializer);
    }

    void send(Message message) throws IOException {
        codec.encode(message);
        connection.send(codec.toBytes());
    }

    /** Returns the next message, asserting that it has the given type. */
    <M extends Message> M expect(Class<M> type) throws IOException {
        byte[] bytes = connection.receive();
        if (bytes == null) {
            throw new AssertionError("expected " + type.getSimpleName() + " but got end of stream");
        }
        Message message = codec.decode(bytes, 0, bytes.length);
        if (!type.isInstance(message)) {
            throw new AssertionError("expected " + type.getSimpleName() + " but got " + message);
        }
        return type.cast(message);
    }

    /** Sends HELLO with all client roles and the given details. */
    void hello(String realm, Dict details) throws IOException {
        lastRequest = 0;
        send(new Message.Hello(Uri.of(realm), details.with("roles", ROLES)));
    }

    void register(String procedure) throws IOException {
        send(new Message.Register(++lastRequest, Dict.EMPTY, Uri.of(procedure)));
        expect(Message.Registered.class);
    }

    void subscribe(String topic) throws IOException {
        send(new Message.Subscribe(++lastRequest, Dict.EMPTY, Uri.of(topic)));
        expect(Message.Subscribed.class);
    }

    void call(String procedure, Payload payload) throws IOException {
        send(new Message.Call(++lastRequest, Dict.EMPTY, Uri.of(procedure), payload));
    }

    void publish(String topic, Payload payload) throws IOException {
        Dict options = Dict.of("acknowledge", true);
        send(new Message.Publish(++lastRequest, options, Uri.of(topic), payload));
        expect(Message.Published.class);
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
