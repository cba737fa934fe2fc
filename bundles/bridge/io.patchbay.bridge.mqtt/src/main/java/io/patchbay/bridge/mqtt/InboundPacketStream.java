package io.patchbay.bridge.mqtt;

import org.jspecify.annotations.Nullable;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The stream from which Paho reads packets. It passes control packets through and delivers PUBLISH
 * packets itself, because Paho has no size limit or back-pressure and {@linkplain PacketDecoder
 * fails on valid messages}.
 *
 * <p>While messages occupy the connection or reading is suspended, PINGRESP is delayed. Paho then
 * gets an empty placeholder message at intervals, so that its keep-alive does not expire.
 *
 * <p>Confined to Paho's reader thread, except for {@link #close} and the status methods.
 */
final class InboundPacketStream extends InputStream {
    private static final int CONNACK = 2;
    private static final int PUBLISH = 3;
    private static final int DISCONNECT = 14;

    /** Limits the answer of a wrong port that happens to start like CONNACK. */
    private static final int MAX_CONTROL_PACKET_BYTES = 1 << 20;

    private static final int SKIP_BUFFER_BYTES = 8192;
    private static final long PLACEHOLDER_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final boolean isMqtt5;
    private final int maxMessageBytes;
    private final MqttListener listener;
    private final Consumer<InboundMessage> onMessage;
    private final byte[] fixedHeader = new byte[5];
    private int fixedHeaderLength;
    private DataInputStream source = new DataInputStream(nullInputStream());

    /** The rest of the packet that Paho is reading. */
    private ByteBuffer packet = ByteBuffer.allocate(0);

    /** The Remaining Length of the PUBLISH packet being received, or -1 between packets. */
    private int publishLength = -1;

    private int publishBytesRead;
    private byte @Nullable [] publishBody;
    private long lastPacketNanos = System.nanoTime();
    private volatile int disconnectReason;
    private volatile boolean isSuspended;
    private volatile boolean isClosed;

    InboundPacketStream(
            boolean isMqtt5,
            int maxMessageBytes,
            MqttListener listener,
            Consumer<InboundMessage> onMessage) {
        this.isMqtt5 = isMqtt5;
        this.maxMessageBytes = maxMessageBytes;
        this.listener = listener;
        this.onMessage = onMessage;
    }

    /** Sets the buffered stream from the broker. */
    void attach(InputStream input) {
        source = new DataInputStream(input);
    }

    /** Returns the reason code of the broker's DISCONNECT packet, or 0 if there was none. */
    int disconnectReason() {
        return disconnectReason;
    }

    /** Returns whether reading is suspended by back-pressure. */
    boolean isSuspended() {
        return isSuspended;
    }

    @Override
    public int read() throws IOException {
        fill();
        return Byte.toUnsignedInt(packet.get());
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        fill();
        int count = Math.min(length, packet.remaining());
        packet.get(bytes, offset, count);
        return count;
    }

    /** Blocks until there is a packet for Paho. */
    private void fill() throws IOException {
        while (!packet.hasRemaining()) {
            if (isClosed) {
                throw new EOFException("the MQTT connection is closed");
            }
            if (publishLength < 0) {
                startPacket();
            } else if (System.nanoTime() - lastPacketNanos >= PLACEHOLDER_INTERVAL_NANOS) {
                pass(placeholder(0, 0));
            } else {
                continuePublish();
            }
        }
    }

    private void pass(byte[] bytes) {
        packet = ByteBuffer.wrap(bytes);
        lastPacketNanos = System.nanoTime();
    }

    private void startPacket() throws IOException {
        int length = readFixedHeader();
        int type = Byte.toUnsignedInt(fixedHeader[0]) >> 4;
        if (type == PUBLISH) {
            publishLength = length;
            publishBytesRead = 0;
            return;
        }
        if (length > MAX_CONTROL_PACKET_BYTES) {
            throw new IOException("the broker sent a control packet of " + length + " bytes");
        }
        var body = new byte[length];
        source.readFully(body);
        if (type == CONNACK && isMqtt5) {
            PacketDecoder.clampReceiveMaximum(body);
        } else if (type == DISCONNECT && length > 0) {
            disconnectReason = Byte.toUnsignedInt(body[0]);
        }
        byte[] bytes = Arrays.copyOf(fixedHeader, fixedHeaderLength + length);
        System.arraycopy(body, 0, bytes, fixedHeaderLength, length);
        pass(bytes);
    }

    /** Reads the fixed header and returns its Remaining Length. */
    private int readFixedHeader() throws IOException {
        fixedHeader[0] = fixedHeaderLength == 0 ? readFirstByte() : source.readByte();
        int length = 0;
        for (int i = 1; i < fixedHeader.length; i++) {
            fixedHeader[i] = source.readByte();
            length |= (fixedHeader[i] & 0x7F) << (7 * (i - 1));
            if (fixedHeader[i] >= 0) {
                fixedHeaderLength = i + 1;
                return length;
            }
        }
        throw new IOException("the broker sent a malformed packet length");
    }

    private byte readFirstByte() throws IOException {
        int first;
        try {
            first = source.read();
        } catch (SocketException reset) {
            first = -1;
        }
        if (first != CONNACK << 4) {
            throw new IOException(
                    (first < 0 ? "the server closed the connection" : "the answer is not MQTT")
                            + "; check the port, and whether it needs TLS or WebSocket");
        }
        return (byte) first;
    }

    /** Waits for capacity or reads once, and delivers the message if it is complete. */
    private void continuePublish() throws IOException {
        byte[] body = publishBody;
        if (body == null) {
            if (awaitCapacity()) {
                publishBody = new byte[keptBytes()];
            }
        } else if (publishBytesRead < body.length) {
            readSome(body, publishBytesRead, body.length - publishBytesRead);
        } else if (publishBytesRead < publishLength) {
            int count = Math.min(SKIP_BUFFER_BYTES, publishLength - publishBytesRead);
            readSome(new byte[count], 0, count);
        } else {
            deliver(body);
        }
    }

    private int keptBytes() {
        return isOversized()
                ? Math.min(PacketDecoder.MAX_TOPIC_AND_ID_BYTES, publishLength)
                : publishLength;
    }

    private boolean isOversized() {
        return publishLength > maxMessageBytes || listener.isDiscarding();
    }

    private boolean awaitCapacity() throws IOException {
        try {
            isSuspended = !listener.awaitCapacity(keptBytes(), PLACEHOLDER_INTERVAL_NANOS);
            if (isClosed) {
                listener.onMessageAbandoned();
                throw new EOFException("the MQTT connection is closed");
            }
            return !isSuspended;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private void readSome(byte[] bytes, int offset, int length) throws IOException {
        int count =
                source.read(bytes, offset, Math.min(length, MqttNetworkModule.MAX_TRANSFER_BYTES));
        if (count < 0) {
            throw new EOFException();
        }
        publishBytesRead += count;
    }

    private void deliver(byte[] body) {
        String oversize =
                isOversized()
                        ? "the message of %d bytes exceeds message_bytes_max (%d); its content was discarded"
                                .formatted(publishLength, maxMessageBytes)
                        : null;
        publishBody = null;
        publishLength = -1;
        InboundMessage message =
                PacketDecoder.decodePublish(fixedHeader[0], body, isMqtt5, oversize);
        onMessage.accept(message);
        if (message.qos() == 2) {
            // Only a session created by another client has QoS 2. Paho completes the handshake.
            pass(placeholder(2, message.packetId()));
        }
    }

    /** Encodes a PUBLISH packet without properties and payload. */
    private byte[] placeholder(int qos, int packetId) {
        int length = 3 + (qos == 0 ? 0 : 2) + (isMqtt5 ? 1 : 0);
        ByteBuffer bytes = ByteBuffer.allocate(2 + length);
        bytes.put((byte) (PUBLISH << 4 | qos << 1)).put((byte) length);
        bytes.putShort((short) 1).put((byte) '-');
        return (qos == 0 ? bytes : bytes.putShort((short) packetId)).array();
    }

    @Override
    public void close() {
        boolean wasClosed = isClosed;
        isClosed = true;
        if (!wasClosed) {
            listener.onMessageAbandoned();
        }
    }
}
