package io.patchbay.bench.load;

import io.patchbay.bench.net.NioConnection;
import io.patchbay.bench.net.NioConnectionHandler;
import io.patchbay.bench.wire.MessageCursor;
import io.patchbay.bench.wire.NatsFraming;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Objects;
import java.util.UUID;

/** A NATS connection with one fixed reply subject, which is the cheapest for the server. */
abstract class JetStreamClient implements NioConnectionHandler {
    private final String inbox = "_INBOX." + UUID.randomUUID().toString().substring(0, 8);
    private final MessageCursor cursor = new MessageCursor();
    private @Nullable NioConnection connection;
    private boolean isOpen;

    /** Connects, and waits until the reply subject is subscribed. */
    final void connect(LoadRun run) {
        try {
            connection = run.loop().connect(run.target(), null, new NatsFraming(inbox), this);
        } catch (IOException e) {
            onFailure(String.valueOf(e.getMessage()));
        }
        run.await("connect", () -> isOpen);
    }

    /** Encodes a request, which can be sent repeatedly. */
    final byte[] request(String subject, String payload) {
        return BaselineWorkload.natsMessage(subject + " " + inbox, payload);
    }

    final void send(byte[] request) {
        Objects.requireNonNull(connection).send(request);
    }

    /** Handles a message in the inbound form of {@link NatsFraming}. */
    abstract void onReply(MessageCursor message);

    @Override
    public final void onOpen() {
        isOpen = true;
    }

    @Override
    public final void onMessage(byte[] data, int from, int length) {
        onReply(cursor.wrap(data, from, from + length));
    }

    @Override
    public final void onFailure(String reason) {
        throw new LoadRunException("connection failed: " + reason);
    }
}
