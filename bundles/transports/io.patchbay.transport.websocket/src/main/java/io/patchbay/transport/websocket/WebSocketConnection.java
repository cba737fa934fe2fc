package io.patchbay.transport.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.NettyConnection;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.TrafficCounters;
import io.patchbay.net.TransportCounters;
import io.patchbay.spi.transport.BatchWriter;
import io.patchbay.spi.transport.SharedMessage;
import io.patchbay.spi.transport.Subprotocol;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** An established WebSocket connection. Confined to the event loop. */
final class WebSocketConnection extends NettyConnection {

    private static final int MAX_CLOSE_TEXT_BYTES = 123;

    /** A larger batch is written before the iteration ends, so that it counts as pending output. */
    private static final int MAX_BATCH_BYTES = 16 * 1024;

    private final int opcode;
    private final @Nullable BatchWriter batch;
    private final @Nullable PerMessageDeflate compression;
    private final TransportCounters counters;
    private final TrafficCounters.PerLoop traffic;
    private final WebSocketFrameReader reader;
    private @Nullable String closeText;
    private int closeCode;
    private byte batchSeparator;
    private boolean failed;
    private boolean closeReceived;
    private boolean outputDrained;

    WebSocketConnection(
            Channel channel,
            NettyLoop loop,
            ConnectionInfo info,
            Subprotocol subprotocol,
            @Nullable PerMessageDeflate compression,
            WebSocketSettings settings,
            TransportCounters counters) {
        super(channel, loop, info, Integer.MAX_VALUE);
        boolean isText = subprotocol.serializer().isText();
        this.opcode = isText ? FrameHeader.TEXT : FrameHeader.BINARY;
        this.batch = subprotocol.isBatched() ? new BatchWriter(isText) : null;
        this.compression = compression;
        this.counters = counters;
        this.traffic = counters.traffic().forLoop(loop);
        var batchDispatcher = subprotocol.isBatched() ? new BatchDispatcher(this, isText) : null;
        var assembler = new MessageAssembler(this, opcode, compression, batchDispatcher, settings);
        this.reader = new WebSocketFrameReader(this, settings, assembler, traffic);
    }

    /** Returns the handler that decodes input after the handshake. */
    WebSocketFrameReader reader() {
        return reader;
    }

    @Override
    public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        if (batch == null || isClosing()) {
            write(head, headLength, tail, tailOffset, tailLength);
            return;
        }
        if (batch.length() == 0) {
            loop().execute(this::sendBatch);
        }
        batch.add(head, headLength, tail, tailOffset, tailLength);
        if (batch.length() > MAX_BATCH_BYTES) {
            sendBatch();
        }
    }

    /** Sends the message in a frame of its own, which is batched and compressed only once. */
    @Override
    public void send(SharedMessage message) {
        sendBatch();
        String variant = batch == null ? "single" : "batch " + batchSeparator;
        byte[] plain =
                batch == null
                        ? message.bytes()
                        : message.variant(variant, () -> toBatch(batch, message.bytes()));
        byte[] deflated =
                compression == null || isClosing()
                        ? null
                        : compression.deflateShared(message, variant, plain);
        byte[] payload = deflated == null ? plain : deflated;
        ByteBuf header = Unpooled.buffer(MAX_HEADER_BYTES);
        writeHeader(header, deflated == null ? opcode : FrameHeader.RSV1 | opcode, payload.length);
        send(header, payload, message);
    }

    private static byte[] toBatch(BatchWriter empty, byte[] message) {
        empty.add(message, message.length, message, 0, 0);
        byte[] bytes = Arrays.copyOf(empty.bytes(), empty.length());
        empty.reset();
        return bytes;
    }

    @Override
    public long overheadBytes() {
        return super.overheadBytes() + (compression == null ? 0 : compression.retainedBytes());
    }

    /** Sends the messages batched during this event loop iteration. */
    private void sendBatch() {
        if (batch != null && batch.length() > 0) {
            write(batch.bytes(), batch.length(), batch.bytes(), 0, 0);
            batch.reset();
        }
    }

    private void write(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        int length =
                compression == null || isClosing()
                        ? -1
                        : compression.deflate(head, headLength, tail, tailOffset, tailLength);
        if (compression == null || length < 0) {
            super.send(head, headLength, tail, tailOffset, tailLength);
        } else {
            writeFrame(FrameHeader.RSV1 | opcode, length)
                    .writeBytes(compression.deflated(), 0, length);
        }
        if (compression != null) {
            compression.deflater().releaseLargeBuffer();
        }
    }

    /** Adopts the client's batch separator for outbound batches. */
    void setBatchSeparator(byte separator) {
        if (batch != null) {
            batch.separator(separator);
            batchSeparator = separator;
        }
    }

    /** Pauses delivery briefly so that the event loop can serve other connections. */
    void yieldToEventLoop() {
        setPausedByTransport(true);
        loop().execute(() -> setPausedByTransport(false));
    }

    void ping() {
        writeFrame(FrameHeader.PING, 0);
    }

    /** Responds to a ping. Pauses reading if the peer does not read the pongs. */
    void pong(byte[] payload, int offset, int length) {
        writeFrame(FrameHeader.PONG, length).writeBytes(payload, offset, length);
        onPongWritten(length);
    }

    /** Aborts the session and closes the connection after a protocol violation. */
    void fail(int code, String text) {
        counters.protocolViolation(Integer.toString(code));
        failed = true;
        if (closeCode == 0) {
            closeCode = code;
            closeText = text;
        }
        if (!isClosing() && handler() != null) {
            handler().onProtocolViolation(text);
        }
        if (isClosing()) {
            closeOutputIfDrained();
        } else {
            close(CloseReason.PROTOCOL_VIOLATION);
        }
    }

    @Override
    public void close(CloseReason reason, String description) {
        if (closeCode == 0) {
            closeText = description;
        }
        close(reason);
    }

    /** Closes with status 1008 because the peer did not respond to a ping. */
    void onPingTimeout() {
        closeCode = CloseCode.POLICY_VIOLATION;
        closeText = "ping timed out";
        failed = true;
        close(CloseReason.GOING_AWAY);
    }

    /** Closes with status 1011 after an unexpected error in the router. */
    void closeWithInternalError() {
        closeCode = CloseCode.INTERNAL_ERROR;
        failed = true;
        close(CloseReason.INTERNAL_ERROR);
    }

    /** Releases the compression state and notifies the handler. */
    @Override
    public void onDisconnected() {
        if (compression != null) {
            compression.close();
        }
        super.onDisconnected();
    }

    /** Handles the peer's close frame, echoing its code unless the router initiated the close. */
    void onCloseReceived(int code) {
        closeReceived = true;
        if (isClosing()) {
            closeOutputIfDrained();
        } else {
            NettyChannels.setCloseCause(channel(), "the client sent WebSocket status " + code);
            closeCode = code;
            close(CloseReason.NORMAL);
        }
    }

    /** Returns whether a close frame was sent and the peer's close frame is still expected. */
    boolean awaitsClose() {
        return isClosing() && !closeReceived && !failed;
    }

    @Override
    protected void writeHeader(ByteBuf out, int messageLength) {
        writeHeader(out, opcode, messageLength);
    }

    private void writeHeader(ByteBuf out, int bits, int length) {
        FrameHeader.write(out, bits, length);
        traffic.sent(FrameHeader.size(length) + length);
    }

    @Override
    protected void writeCloseFrame(CloseReason reason) {
        sendBatch();
        int code = closeCode == 0 ? CloseCode.of(reason) : closeCode;
        if (code == CloseCode.NONE) {
            writeFrame(FrameHeader.CLOSE, 0);
            return;
        }
        byte[] text = encodeCloseReason();
        writeFrame(FrameHeader.CLOSE, Short.BYTES + text.length).writeShort(code).writeBytes(text);
    }

    /**
     * Keeps the output open until both close frames have been exchanged (RFC 6455 section 7.1.1),
     * unless the connection failed.
     */
    @Override
    protected void closeOutput() {
        outputDrained = true;
        if (closeReceived || failed) {
            super.closeOutput();
        }
    }

    private void closeOutputIfDrained() {
        if (outputDrained) {
            super.closeOutput();
        }
    }

    @Override
    protected boolean drainBacklog() {
        return reader.drainBacklog();
    }

    /** Encodes the close reason as ASCII, which can be truncated at any byte. */
    private byte[] encodeCloseReason() {
        byte[] text =
                closeText == null ? new byte[0] : closeText.getBytes(StandardCharsets.US_ASCII);
        return Arrays.copyOf(text, Math.min(text.length, MAX_CLOSE_TEXT_BYTES));
    }

    private ByteBuf writeFrame(int bits, int length) {
        ByteBuf out = outputBuffer(MAX_HEADER_BYTES + length);
        writeHeader(out, bits, length);
        return out;
    }
}
