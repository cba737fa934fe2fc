package io.patchbay.bridge.mqtt;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * An output stream that coalesces Paho's PUBLISH packets into fewer socket writes.
 *
 * <p>Paho's writer thread would otherwise wake up for every message and contend for the locks
 * needed to publish the next one. This stream parks that thread until the batch is complete.
 * Thread-safe.
 */
final class BatchingOutputStream extends OutputStream {
    private static final int MAX_BUFFER_BYTES = MqttNetworkModule.MAX_TRANSFER_BYTES;
    private static final int MAX_IDLE_BYTES = 1024;
    private static final int PACKET_TYPE_MASK = 0xf0;
    private static final int PUBLISH = 0x30;
    private static final int PUBACK = 0x40;

    /** The packet identifier for {@link #expectDummyAck}. */
    static final int DUMMY_ID = 0xffff;

    private final Runnable onWritten;
    private ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    private final AtomicInteger expectedMessages = new AtomicInteger();
    private final AtomicInteger expectedDummies = new AtomicInteger();
    private OutputStream socket = nullOutputStream();
    private byte @Nullable [] connectPacket;
    private boolean isWithinPacket;
    private boolean isPublishPacket;

    /** Whether the next PUBLISH packet parks the writer thread until the batch ends. */
    private volatile boolean isBatching = true;

    private volatile @Nullable Thread parkedWriter;

    /**
     * Creates a stream that is not attached to a socket yet.
     *
     * @param onWritten runs after every socket write, even a failed one
     */
    BatchingOutputStream(Runnable onWritten) {
        this.onWritten = onWritten;
    }

    synchronized void attach(OutputStream socketStream) {
        socket = socketStream;
    }

    /** Sends the given packet in place of the first one that Paho writes. */
    synchronized void replaceConnectPacket(byte[] packet) {
        connectPacket = packet;
    }

    /** Announces a PUBLISH packet. Does not block. */
    void expectMessage() {
        expectedMessages.incrementAndGet();
    }

    /** Announces a PUBACK that must not be sent. A real one with that identifier is identical. */
    void expectDummyAck() {
        expectedDummies.incrementAndGet();
    }

    /** Paho writes a packet as small as a PUBACK at once. */
    private boolean takeDummyAck(byte[] bytes, int offset, int length) {
        return length >= 4
                && bytes[offset] == PUBACK
                && Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort(offset + 2)) == DUMMY_ID
                && expectedDummies.getAndUpdate(count -> Math.max(0, count - 1)) > 0;
    }

    /** Ends the batch and unparks the writer thread. Does not block. */
    void endBatch() {
        isBatching = false;
        LockSupport.unpark(parkedWriter);
    }

    /** Cancels an announced PUBLISH packet. */
    void cancelExpectedMessage() throws IOException {
        if (expectedMessages.decrementAndGet() <= 0) {
            synchronized (this) {
                if (!isWithinPacket) {
                    writeBuffer();
                }
            }
        }
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0 || (!isWithinPacket && takeDummyAck(bytes, offset, length))) {
            return;
        }
        if (!isWithinPacket) {
            isWithinPacket = true;
            isPublishPacket = (bytes[offset] & PACKET_TYPE_MASK) == PUBLISH;
            if (isPublishPacket) {
                awaitBatchEnd();
            }
        }
        for (int written = 0; written < length; written += MAX_BUFFER_BYTES) {
            int count = Math.min(length - written, MAX_BUFFER_BYTES);
            if (buffer.size() + count > MAX_BUFFER_BYTES && connectPacket == null) {
                writeBuffer();
            }
            buffer.write(bytes, offset + written, count);
        }
    }

    private void awaitBatchEnd() throws IOException {
        parkedWriter = Thread.currentThread();
        while (isBatching) {
            LockSupport.park(this);
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException();
            }
        }
        parkedWriter = null;
    }

    /** Marks the end of a packet. Paho calls this after each one. */
    @Override
    public synchronized void flush() throws IOException {
        if (!isWithinPacket) {
            return;
        }
        isWithinPacket = false;
        if (connectPacket != null) {
            buffer.reset();
            buffer.writeBytes(connectPacket);
            connectPacket = null;
        }
        if (!isPublishPacket) {
            writeBuffer();
        } else if (expectedMessages.decrementAndGet() <= 0) {
            isBatching = true;
            if (expectedMessages.get() > 0) {
                endBatch(); // setting isBatching may have undone a concurrent endBatch()
            }
            writeBuffer();
        }
    }

    private void writeBuffer() throws IOException {
        try {
            buffer.writeTo(socket);
        } finally {
            if (buffer.size() > MAX_IDLE_BYTES) {
                buffer = new ByteArrayOutputStream();
            } else {
                buffer.reset();
            }
            onWritten.run();
        }
    }
}
