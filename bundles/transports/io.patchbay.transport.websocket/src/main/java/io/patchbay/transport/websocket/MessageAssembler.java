package io.patchbay.transport.websocket;

import io.patchbay.net.FrameHandler;
import io.patchbay.net.LargeMessageLimiter;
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

    /** The highest compression ratio of DEFLATE. */
    private static final long MAX_EXPANSION = 1032;

    /** A compression ratio that most messages stay below. */
    private static final long USUAL_EXPANSION = 8;

    private final WebSocketConnection connection;
    private final int opcode;
    private final @Nullable PerMessageDeflate compression;
    private final @Nullable BatchDispatcher batchDispatcher;
    private final int messageLimit;
    private byte[] fragments = EMPTY;
    private int fragmentsLength;
    private boolean fragmented;
    private boolean compressed;
    private boolean ascii;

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
    }

    /** Returns whether an earlier batch must be delivered first. */
    boolean hasBacklog() {
        return batchDispatcher != null && batchDispatcher.hasBacklog();
    }

    /** Resumes delivery of a buffered batch. Returns whether nothing remains. */
    boolean drainBacklog() {
        return batchDispatcher == null || batchDispatcher.drainBacklog();
    }

    /** Returns whether a fragmented message is in progress. */
    boolean isFragmented() {
        return fragmented;
    }

    /** Returns the bytes held for an incomplete message or a partially delivered batch. */
    long capacity() {
        return fragments.length + (batchDispatcher == null ? 0 : batchDispatcher.capacity());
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
        return header.declaredLength() <= messageLimit() - fragmentsLength || rejectTooBig();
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
        if (append(data, offset, header.length()) && header.isFinal()) {
            byte[] message = fragments;
            int length = fragmentsLength;
            reset();
            completeMessage(message, 0, length);
        }
    }

    private boolean append(byte[] data, int offset, int length) {
        int needed = fragmentsLength + length;
        if (needed > fragments.length) {
            int doubled = (int) Math.min(2L * fragments.length, messageLimit);
            int capacity = Math.max(needed, doubled);
            if (!connection.reader().admitsGrowth((long) capacity - fragments.length)) {
                return false;
            }
            fragments = Arrays.copyOf(fragments, capacity);
        }
        System.arraycopy(data, offset, fragments, fragmentsLength, length);
        fragmentsLength = needed;
        return true;
    }

    private void completeMessage(byte[] data, int offset, int length) {
        if (compressed && compression != null) {
            int limit = Math.min(messageLimit(), LargeMessageLimiter.SMALL_MESSAGE_BYTES);
            inflate(compression, data, offset, length, limit);
        } else {
            deliver(data, offset, length, ascii);
        }
    }

    private void inflate(PerMessageDeflate codec, byte[] data, int offset, int length, int limit) {
        try {
            int inflated = codec.inflate(data, offset, length, limit);
            if (inflated == MessageInflater.TOO_BIG && limit < messageLimit()) {
                inflateLarge(codec, data, offset, length, limit);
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

    /** Tries a likely size first, because the worst case would keep other messages waiting. */
    private void inflateLarge(
            PerMessageDeflate codec, byte[] data, int offset, int length, int exceeded) {
        // With context takeover, the output of a failed attempt must stay in the inflater.
        long retained = MessageInflater.MAX_RETAINED_BYTES - 1L;
        long likely =
                codec.contextTakeover() ? retained : Math.max(retained, USUAL_EXPANSION * length);
        int limit = exceeded < likely ? (int) Math.min(likely, messageLimit) : messageLimit;
        int size = (int) Math.min(connection.inboundLimit(limit), MAX_EXPANSION * length);
        FrameHandler.MessageProcessor inflater =
                (bytes, from, count) ->
                        inflate(codec, bytes, from, count, connection.inboundLimit(limit));
        connection.reader().processLarge(data, offset, length, size, inflater);
    }

    private void deliver(byte[] data, int offset, int length, boolean isAscii) {
        if (opcode == FrameHeader.TEXT
                && !isAscii
                && Utf8.firstInvalid(data, offset, offset + length) >= 0) {
            reject(CloseCode.INVALID_DATA, "text message is not valid UTF-8");
        } else if (batchDispatcher != null) {
            batchDispatcher.dispatch(data, offset, length);
        } else {
            connection.reader().deliverMessage(data, offset, length);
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
