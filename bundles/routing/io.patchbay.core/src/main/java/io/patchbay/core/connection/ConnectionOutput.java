package io.patchbay.core.connection;

import io.patchbay.api.transport.Connection;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.session.EncodedEvent;
import io.patchbay.core.session.SessionOutput;
import io.patchbay.core.session.SharedEncoding;
import io.patchbay.spi.traffic.SessionCounters;
import io.patchbay.spi.transport.SharedMessage;
import io.patchbay.spi.transport.SharingConnection;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.codec.ProtocolViolationException;
import io.patchbay.wamp.format.DecodeBudget.Account;
import io.patchbay.wamp.format.EncodeBudget;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** The session output for a client connected through a transport. */
final class ConnectionOutput implements SessionOutput {
    private final WampConnectionHandler handler;
    private final Connection connection;
    private final @Nullable SharingConnection sharing;
    private final MessageCodec codec;
    private final LoopState loopState;
    private @Nullable SessionCounters traffic;
    private Account encoding = EncodeBudget.UNLIMITED;
    private int pauseCount;
    private boolean hasFailed;

    ConnectionOutput(
            WampConnectionHandler handler,
            Connection connection,
            MessageCodec codec,
            LoopState loopState) {
        this.handler = handler;
        this.connection = connection;
        this.sharing = connection instanceof SharingConnection capable ? capable : null;
        this.codec = codec;
        this.loopState = loopState;
    }

    @Override
    public boolean send(ToClient message) {
        try {
            if (!codec.tryEncode(message, connection.maxMessageBytes(), encoding)) {
                return false;
            }
            Payload tail = codec.tail();
            count(message.type(), codec.headLength() + tail.length());
            connection.send(
                    codec.head(), codec.headLength(), tail.bytes(), tail.offset(), tail.length());
            return true;
        } catch (RuntimeException | Error e) {
            return closeAfterFailure(e);
        } finally {
            codec.release();
        }
    }

    @Override
    public Format format() {
        return codec.format();
    }

    @Override
    public boolean lackedMemory() {
        return codec.lackedMemory();
    }

    @Override
    public int encodedLength(EncodedEvent event) {
        try {
            byte[] bytes = event.bytes(codec, encoding);
            return bytes == null ? 0 : bytes.length;
        } catch (RuntimeException | Error e) {
            closeAfterFailure(e);
            return 0;
        }
    }

    @Override
    public boolean send(EncodedEvent event) {
        try {
            byte[] bytes = event.bytes(codec, encoding);
            if (bytes == null || bytes.length > connection.maxMessageBytes()) {
                return false;
            }
            count(Message.EVENT, bytes.length);
            connection.send(bytes, bytes.length, bytes, 0, 0);
            return true;
        } catch (RuntimeException | Error e) {
            return closeAfterFailure(e);
        }
    }

    /** Counts and charges further messages for the session that has joined. */
    void onJoined(SessionCounters counters, MemoryBudget realm) {
        traffic = counters;
        encoding = realm.encoding();
    }

    private void count(int type, int bytes) {
        loopState.sent(type);
        if (traffic != null) {
            traffic.sent(bytes);
        }
    }

    @Override
    public @Nullable SharedEncoding share(EncodedEvent event) {
        try {
            return sharing == null
                    ? null
                    : event.share(
                            codec,
                            encoding,
                            sharing.maxCopiedBytes(),
                            connection.maxMessageBytes());
        } catch (RuntimeException | Error e) {
            closeAfterFailure(e);
            return null;
        }
    }

    @Override
    public boolean send(SharedMessage event) {
        try {
            count(Message.EVENT, event.bytes().length);
            Objects.requireNonNull(sharing).send(event);
            return true;
        } catch (RuntimeException | Error e) {
            event.release();
            return closeAfterFailure(e);
        }
    }

    @Override
    public long pendingSharedBytes() {
        return sharing == null ? 0 : sharing.pendingSharedBytes();
    }

    /**
     * Closes this connection after its serializer or transport threw, instead of failing the
     * sender, which may be on the call stack.
     */
    private boolean closeAfterFailure(Throwable failure) {
        if (failure instanceof ProtocolViolationException malformedBySender) {
            throw malformedBySender;
        }
        if (!hasFailed) {
            hasFailed = true;
            handler.loop().execute(() -> handler.onInternalError(failure));
        }
        return false;
    }

    @Override
    public long pendingBytes() {
        return connection.pendingBytes();
    }

    @Override
    public long writtenBytes() {
        return connection.writtenBytes();
    }

    @Override
    public boolean isOrdered() {
        return connection.isOrdered();
    }

    @Override
    public void pause() {
        if (pauseCount++ == 0) {
            connection.setReading(false);
        }
    }

    @Override
    public void resume() {
        if (--pauseCount == 0) {
            connection.setReading(true);
        }
    }

    @Override
    public void shutDown(Uri reason, Dict details) {
        handler.shutDown(reason, details);
    }

    @Override
    public void kill(Uri reason, Dict details) {
        handler.kill(reason, details);
    }

    @Override
    public void failed(RuntimeException e) {
        handler.failed(e);
    }

    @Override
    public void closeSlowConsumer() {
        handler.closeSlowConsumer();
    }

    @Override
    public void shed() {
        handler.shed();
    }

    @Override
    public boolean outlivesSession() {
        return true;
    }
}
