package io.patchbay.bench.net;

import io.patchbay.bench.wire.ByteArrayBuilder;
import io.patchbay.bench.wire.Framing;
import io.patchbay.bench.wire.MessageTemplate;
import io.patchbay.bench.wire.WireProtocolException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Arrays;

/**
 * A non-blocking connection to a router. Writes are flushed in the next event-loop iteration. An
 * idle connection holds no buffers.
 */
public final class NioConnection implements Framing.Sink {
    private static final byte[] EMPTY = new byte[0];
    private static final int PENDING_BYTES = 4096;

    private final EventLoop loop;
    private final SocketChannel channel;
    private final SelectionKey key;
    private final @Nullable TlsClient tls;
    private final Framing framing;
    private final NioConnectionHandler handler;

    private @Nullable ByteArrayBuilder encrypted;
    private boolean awaitingGreeting;
    private boolean open;
    private boolean closed;
    private boolean flushScheduled;

    private @Nullable ByteArrayBuilder out;
    private int written;
    private byte[] pending = EMPTY;
    private int pendingSize;

    NioConnection(
            EventLoop loop,
            SocketChannel channel,
            SelectionKey key,
            @Nullable TlsClient tls,
            Framing framing,
            NioConnectionHandler handler) {
        this.loop = loop;
        this.channel = channel;
        this.key = key;
        this.tls = tls;
        this.framing = framing;
        this.handler = handler;
        awaitingGreeting = tls != null && framing.hasPlaintextGreeting();
    }

    public void send(byte[] message) {
        ByteArrayBuilder buffer = out();
        framing.beginFrame(buffer, message.length);
        int bodyStart = buffer.size();
        buffer.put(message);
        framing.endFrame(buffer, bodyStart);
    }

    public void send(MessageTemplate message, long id) {
        ByteArrayBuilder buffer = out();
        framing.beginFrame(buffer, message.size(id));
        int bodyStart = buffer.size();
        message.write(buffer, id);
        framing.endFrame(buffer, bodyStart);
    }

    /** Sends the message {@code [from, from + length)} of {@code data}. */
    public void send(byte[] data, int from, int length) {
        ByteArrayBuilder buffer = out();
        framing.beginFrame(buffer, length);
        int bodyStart = buffer.size();
        buffer.put(data, from, length);
        framing.endFrame(buffer, bodyStart);
    }

    private ByteArrayBuilder out() {
        ByteArrayBuilder buffer = out;
        if (buffer == null) {
            buffer = loop.acquireBuffer();
            out = buffer;
        }
        scheduleFlush();
        return buffer;
    }

    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            loop.scheduleFlush(this);
        }
    }

    /** Closes the socket. The handler receives no further callbacks. */
    public void close() {
        if (tls != null && !closed) {
            tls.release();
        }
        closed = true;
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void onReady() {
        try {
            if (!key.isValid()) {
                return;
            }
            if (key.isConnectable()) {
                finishConnect();
                return;
            }
            if (key.isReadable()) {
                read();
            }
            if (!closed && key.isWritable()) {
                flush();
            }
        } catch (IOException | WireProtocolException e) {
            fail(String.valueOf(e.getMessage()));
        }
    }

    private void finishConnect() throws IOException {
        channel.finishConnect();
        key.interestOps(SelectionKey.OP_READ);
        out().put(framing.handshakeRequest());
        readHandshake(EMPTY, 0);
    }

    private void read() throws IOException {
        int count = loop.read(channel);
        if (count < 0) {
            fail("connection closed by the router");
        } else if (tls == null) {
            receive(loop.received(), count);
        } else if (awaitingGreeting) {
            awaitingGreeting = count == 0 || loop.received()[count - 1] != '\n';
            scheduleFlush();
        } else {
            if (!tls.isEstablished()) {
                scheduleFlush();
            }
            ByteArrayBuilder plaintext = loop.decryptionBuffer();
            tls.decrypt(loop.received(), count, plaintext);
            receive(plaintext.array(), plaintext.size());
        }
    }

    private void receive(byte[] data, int count) {
        if (pendingSize == 0) {
            bufferRemainder(data, consume(data, count), count);
        } else {
            append(data, count);
            discardPending(consume(pending, pendingSize));
        }
    }

    private void append(byte[] data, int count) {
        if (pendingSize + count > pending.length) {
            pending = Arrays.copyOf(pending, Math.max(2 * pending.length, pendingSize + count));
        }
        System.arraycopy(data, 0, pending, pendingSize, count);
        pendingSize += count;
    }

    /** Decodes all complete frames in {@code data} and returns the number of bytes consumed. */
    private int consume(byte[] data, int size) {
        int position = open ? 0 : readHandshake(data, size);
        int previous = -1;
        while (open && !closed && position < size && position != previous) {
            previous = position;
            position = framing.readFrame(data, position, size, this);
        }
        return position;
    }

    private int readHandshake(byte[] data, int size) {
        int position = framing.readHandshakeResponse(data, 0, size);
        if (position < 0) {
            return 0;
        }
        open = true;
        handler.onOpen();
        return position;
    }

    private void bufferRemainder(byte[] data, int from, int to) {
        pendingSize = to - from;
        if (pendingSize > 0) {
            pending = new byte[Math.max(PENDING_BYTES, 2 * pendingSize)];
            System.arraycopy(data, from, pending, 0, pendingSize);
        }
    }

    private void discardPending(int count) {
        pendingSize -= count;
        if (pendingSize == 0) {
            pending = EMPTY;
        } else {
            System.arraycopy(pending, count, pending, 0, pendingSize);
        }
    }

    @Override
    public void onMessage(byte[] data, int from, int length) {
        handler.onMessage(data, from, length);
    }

    @Override
    public void onPing(byte[] data, int from, int length) {
        framing.writePong(out(), data, from, length);
    }

    @Override
    public void onClose(String reason) {
        fail(reason);
    }

    void flush() {
        flushScheduled = false;
        if (closed || awaitingGreeting) {
            return;
        }
        try {
            ByteArrayBuilder buffer = tls == null ? out : encryptOutput(tls);
            if (buffer == null) {
                return;
            }
            written += loop.write(channel, buffer.array(), written, buffer.size());
            if (written == buffer.size()) {
                onDrained(buffer);
            } else {
                key.interestOps(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
            }
        } catch (IOException e) {
            fail("write failed: " + e.getMessage());
        }
    }

    /** Returns the unsent records. Messages stay buffered until the TLS handshake is complete. */
    private ByteArrayBuilder encryptOutput(TlsClient client) throws IOException {
        ByteArrayBuilder records = encrypted == null ? loop.acquireBuffer() : encrypted;
        encrypted = records;
        ByteArrayBuilder messages = out;
        if (client.handshake(records) && messages != null) {
            client.encrypt(messages, records);
            loop.releaseBuffer(messages);
            out = null;
        }
        return records;
    }

    private void onDrained(ByteArrayBuilder buffer) {
        if (tls != null) {
            encrypted = null;
        } else {
            out = null;
        }
        written = 0;
        loop.releaseBuffer(buffer);
        if ((key.interestOps() & SelectionKey.OP_WRITE) != 0) {
            key.interestOps(SelectionKey.OP_READ);
        }
    }

    private void fail(String reason) {
        if (!closed) {
            close();
            handler.onFailure(reason);
        }
    }
}
