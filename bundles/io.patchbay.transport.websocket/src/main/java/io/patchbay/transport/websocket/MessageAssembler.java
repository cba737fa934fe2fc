package io.patchbay.transport.websocket;

import io.patchbay.wamp.format.Utf8;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.zip.DataFormatException;

/**
 * Reassembles frames into messages, delivers them and handles control frames. The fragment buffer
 * grows only with the bytes received. Confined to the event loop.
 */
final class MessageAssembler {
    private static final byte[] EMPTY = {};

    /** The size up to which a message is decompressed even while the node is congested. */
    private static final int SMALL_MESSAGE_BYTES = 64 * 1024;

    private final WebSocketConnection connection;
    private final int opcode;
    private final @Nullable PerMessageDeflate compression;
    private final @Nullable BatchDispatcher batchDispatcher;
    private final int messageLimit;
    private final int frameLimit;
    private byte[] fragments = EMPTY;
    private int fragmentsLength;
    private boolean fragmented;
    private boolean compressed;
    private boolean ascii;

    /** A compressed message that waits for the end of congestion. */
    private byte @Nullable [] deferred;

    /**
     * Creates the assembler.
     *
     * @param opcode the data opcode that the subprotocol requires
     * @param batchDispatcher the dispatcher for a batched subprotocol, otherwise null
     */
    MessageAssembler(
            WebSocketConnection connection,
            int opcode,
            @Nullable PerMessageDeflate compression,
            @Nullable BatchDispatcher batchDispatcher,
            WebSocketSettings settings) {
        this.connection = connection;
        this.opcode = opcode;
        this.compression = compression;
        this.batchDispatcher = batchDispatcher;
        this.messageLimit = settings.messageLimitBytes();
        this.frameLimit = settings.frameLimitBytes();
    }

    /** Returns whether an earlier message or batch must be delivered first. */
    boolean hasBacklog() {
        return deferred != null || (batchDispatcher != null && batchDispatcher.hasBacklog());
    }

    /** Resumes delivery of a buffered message or batch. Returns whether nothing remains. */
    boolean drainBacklog() {
        byte[] message = deferred;
        if (message != null && !connection.isClosing()) {
            if (connection.isCongested()) {
                connection.pauseForCongestion();
                return false;
            }
            deferred = null;
            completeMessage(message, 0, message.length);
            return !hasBacklog();
        }
        deferred = null;
        return batchDispatcher == null || batchDispatcher.drainBacklog();
    }

    /** Returns whether a fragmented message is in progress. */
    boolean isFragmented() {
        return fragmented;
    }

    /**
     * Returns the bytes held for an incomplete or deferred message or a partially delivered batch.
     */
    long capacity() {
        return fragments.length
                + (deferred == null ? 0 : deferred.length)
                + (batchDispatcher == null ? 0 : batchDispatcher.capacity());
    }

    void reset() {
        fragments = EMPTY;
        fragmentsLength = 0;
        fragmented = false;
    }

    /** Returns whether the frame is valid in the current state, and fails the connection if not. */
    boolean validate(FrameHeader header) {
        String error = header.validationError();
        if (error != null) {
            return reject(CloseCode.PROTOCOL_ERROR, error);
        }
        return header.isControl() || validateDataFrame(header);
    }

    private boolean validateDataFrame(FrameHeader header) {
        boolean isContinuation = header.opcode() == FrameHeader.CONTINUATION;
        if (isContinuation != fragmented) {
            return reject(
                    CloseCode.PROTOCOL_ERROR,
                    isContinuation
                            ? "continuation frame without an initial frame"
                            : "new message before the end of a fragmented message");
        }
        if (header.isCompressed() && (isContinuation || compression == null)) {
            return reject(CloseCode.PROTOCOL_ERROR, "unexpected compressed WebSocket frame");
        }
        if (!isContinuation && header.opcode() != opcode) {
            String type = opcode == FrameHeader.TEXT ? "text" : "binary";
            return reject(
                    CloseCode.UNSUPPORTED_DATA,
                    "the subprotocol allows " + type + " messages only");
        }
        int limit = connection.inboundLimit(frameLimit);
        if (header.declaredLength() > limit) {
            return reject(
                    CloseCode.TOO_BIG, "WebSocket frame is over the limit of " + limit + " bytes");
        }
        return fragmentsLength + header.declaredLength() <= messageLimit() || rejectTooBig();
    }

    /**
     * Unmasks and handles a complete, validated frame. The array is valid only during this call.
     */
    void onFrame(FrameHeader header, byte[] data, int offset) {
        int length = header.length();
        boolean isAscii = PayloadUnmasker.unmask(header.mask(), data, offset, length);
        if (header.isControl()) {
            onControlFrame(header.opcode(), data, offset, length);
        } else if (!connection.isClosing()) {
            onDataFrame(header, data, offset, isAscii);
        }
    }

    private void onDataFrame(FrameHeader header, byte[] data, int offset, boolean isAscii) {
        if (!fragmented) {
            compressed = header.isCompressed();
            ascii = isAscii;
            if (header.isFinal()) {
                completeMessage(data, offset, header.length());
                return;
            }
            fragmented = true;
        }
        ascii &= isAscii;
        append(data, offset, header.length());
        if (header.isFinal()) {
            byte[] message = fragments;
            int length = fragmentsLength;
            reset();
            connection.reader().onDelivering(length);
            completeMessage(message, 0, length);
        }
    }

    private void append(byte[] data, int offset, int length) {
        int needed = fragmentsLength + length;
        if (needed > fragments.length) {
            int doubled = (int) Math.min(2L * fragments.length, messageLimit);
            fragments = Arrays.copyOf(fragments, Math.max(needed, doubled));
        }
        System.arraycopy(data, offset, fragments, fragmentsLength, length);
        fragmentsLength = needed;
    }

    private void completeMessage(byte[] data, int offset, int length) {
        if (compressed && compression != null) {
            inflate(compression, data, offset, length);
        } else {
            deliver(data, offset, length, ascii);
        }
    }

    private void inflate(PerMessageDeflate codec, byte[] data, int offset, int length) {
        // A sender is paused only after its message is queued for another event loop. Compressed
        // messages are so small that a single round of reads could otherwise fill the heap.
        boolean onlySmall = messageLimit() > SMALL_MESSAGE_BYTES && connection.isCongested();
        if (onlySmall && codec.contextTakeover()) {
            defer(data, offset, length); // a trial would corrupt the context
            return;
        }
        try {
            int limit = onlySmall ? SMALL_MESSAGE_BYTES : messageLimit();
            int inflated = codec.inflate(data, offset, length, limit);
            if (inflated == MessageInflater.TOO_BIG && onlySmall) {
                defer(data, offset, length);
            } else if (inflated == MessageInflater.TOO_BIG) {
                connection.reserveMemory(2L * messageLimit()); // the inflater keeps its buffer

                rejectTooBig();
            } else if (connection.reserveMemory(2L * inflated)) {
                deliver(codec.inflated(), 0, inflated, false);
            } else {
                connection.abort();
            }
        } catch (DataFormatException e) {
            reject(CloseCode.INVALID_DATA, "WebSocket message cannot be decompressed");
        } finally {
            codec.inflater().releaseLargeBuffer();
        }
    }

    private void defer(byte[] data, int offset, int length) {
        deferred = Arrays.copyOfRange(data, offset, offset + length);
        connection.pauseForCongestion();
    }

    private void deliver(byte[] data, int offset, int length, boolean isAscii) {
        if (opcode == FrameHeader.TEXT
                && !isAscii
                && Utf8.firstInvalid(data, offset, offset + length) >= 0) {
            reject(CloseCode.INVALID_DATA, "text message is not valid UTF-8");
        } else if (batchDispatcher != null) {
            batchDispatcher.dispatch(data, offset, length);
        } else if (connection.handler() != null) {
            connection.handler().receive(data, offset, length);
        }
    }

    private void onControlFrame(int type, byte[] data, int offset, int length) {
        if (type == FrameHeader.CLOSE) {
            onCloseFrame(data, offset, length);
        } else if (type == FrameHeader.PING && !connection.isClosing()) {
            connection.pong(data, offset, length);
        }
        // A pong needs no handling: the heartbeat has already recorded the read.
    }

    private void onCloseFrame(byte[] data, int offset, int length) {
        if (length == 0) {
            connection.onCloseReceived(CloseCode.NONE);
            return;
        }
        int code =
                length == 1 ? 0 : ((data[offset] & 0xff) << Byte.SIZE) | (data[offset + 1] & 0xff);
        if (!CloseCode.isValid(code)) {
            reject(CloseCode.PROTOCOL_ERROR, "WebSocket close frame has an invalid code");
        } else if (Utf8.firstInvalid(data, offset + Short.BYTES, offset + length) >= 0) {
            reject(CloseCode.INVALID_DATA, "close reason is not valid UTF-8");
        } else {
            connection.onCloseReceived(code);
        }
    }

    private int messageLimit() {
        return connection.inboundLimit(messageLimit);
    }

    private boolean rejectTooBig() {
        return reject(
                CloseCode.TOO_BIG,
                "WebSocket message is over the limit of " + messageLimit() + " bytes");
    }

    private boolean reject(int code, String text) {
        connection.fail(code, text);
        return false;
    }
}
