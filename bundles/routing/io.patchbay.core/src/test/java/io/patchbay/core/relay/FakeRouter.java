package io.patchbay.core.relay;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** A remote router that accepts all requests and sends the messages that a test injects. */
final class FakeRouter implements ConnectionHandler {
    static final long SESSION = 1;
    private static final long ID_OFFSET = 1000;

    /** The messages of all sessions. */
    final List<Message> received = new ArrayList<>();

    /** {@code WELCOME.Details}. */
    Dict welcome = Dict.EMPTY;

    private final RelayFixture routers;
    private final Function<Message.Call, Message> procedures;
    private Connection connection;
    private MessageCodec codec;

    FakeRouter(RelayFixture routers, Function<Message.Call, Message> procedures) {
        this.routers = routers;
        this.procedures = procedures;
    }

    /** Returns a transport from the first router of the fixture to this one. */
    RelayFixture.InMemoryTransport transport() {
        return new RelayFixture.InMemoryTransport(
                routers.router(0), routers.router(0).loop(1), this::accept);
    }

    private ConnectionHandler accept(Connection accepted, Serializer serializer) {
        connection = accepted;
        codec = new CodecCache().of(serializer);
        return this;
    }

    <M> List<M> received(Class<M> type) {
        routers.settle();
        return received.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns the ID of the relay's latest registration. */
    long registration() {
        return ID_OFFSET + received(Message.Register.class).getLast().request();
    }

    /** Returns the ID of the relay's latest subscription to a topic. */
    long subscription(String topic) {
        return received(Message.Subscribe.class).reversed().stream()
                .filter(message -> message.topic().toString().equals(topic))
                .mapToLong(message -> ID_OFFSET + message.request())
                .findFirst()
                .orElseThrow();
    }

    void inject(Message message) {
        connection.loop().execute(() -> send(message));
        routers.settle();
    }

    private void send(Message message) {
        codec.encode(message);
        byte[] bytes = codec.toBytes();
        connection.send(bytes, bytes.length, bytes, 0, 0);
    }

    @Override
    public void receive(byte[] data, int offset, int length) {
        Message message = codec.decode(data, offset, length);
        switch (message) {
            case Message.Hello m -> send(new Message.Welcome(SESSION, welcome));
            case Message.Register m ->
                    send(new Message.Registered(m.request(), ID_OFFSET + m.request()));
            case Message.Subscribe m ->
                    send(new Message.Subscribed(m.request(), ID_OFFSET + m.request()));
            case Message.Call m -> send(procedures.apply(m));
            default -> {}
        }
        received.add(message);
    }

    @Override
    public void onProtocolViolation(String description) {}

    @Override
    public void drained() {}

    @Override
    public void shutDown(Uri reason) {}

    @Override
    public void closed() {}
}
