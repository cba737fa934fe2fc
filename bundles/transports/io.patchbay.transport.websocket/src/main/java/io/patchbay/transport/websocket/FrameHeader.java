package io.patchbay.transport.websocket;

import io.netty.buffer.ByteBuf;
import io.patchbay.wamp.format.ByteArrayAccess;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** A WebSocket frame header (RFC 6455 section 5.2). Mutable; each reader reuses one instance. */
final class FrameHeader {
    static final int MAX_BYTES = 14;

    static final int CONTINUATION = 0x0;
    static final int TEXT = 0x1;
    static final int BINARY = 0x2;
    static final int CLOSE = 0x8;
    static final int PING = 0x9;
    static final int PONG = 0xa;

    static final int FIN = 0x80;

    /** Set on the first frame of a compressed message. */
    static final int RSV1 = 0x40;

    private static final int RSV2_OR_3 = 0x30;
    private static final int OPCODE = 0x0f;
    private static final int CONTROL = 0x08;
    private static final int MASKED = 0x80;
    private static final int LENGTH = 0x7f;
    private static final int LENGTH_16 = 126;
    private static final int LENGTH_64 = 127;
    private static final int MAX_CONTROL_LENGTH = 125;
    private static final int LENGTH_16_MAX = 0xffff;

    private static final VarHandle MASK =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private int firstByte;
    private int secondByte;
    private long length;
    private int mask;
    private int size;

    /** Parses the header at the given position. Returns false if it is incomplete. */
    boolean read(byte[] data, int position, int available) {
        if (available < 2) {
            return false;
        }
        firstByte = data[position];
        secondByte = data[position + 1];
        int lengthBytes = lengthBytes(secondByte & LENGTH);
        size = 2 + lengthBytes + (isMasked() ? Integer.BYTES : 0);
        if (available < size) {
            return false;
        }
        length =
                switch (lengthBytes) {
                    case 0 -> secondByte & LENGTH;
                    case Short.BYTES ->
                            ByteArrayAccess.getShort(data, position + 2) & LENGTH_16_MAX;
                    default -> ByteArrayAccess.getLong(data, position + 2);
                };
        mask = isMasked() ? (int) MASK.get(data, position + 2 + lengthBytes) : 0;
        return true;
    }

    private static int lengthBytes(int shortLength) {
        return switch (shortLength) {
            case LENGTH_16 -> Short.BYTES;
            case LENGTH_64 -> Long.BYTES;
            default -> 0;
        };
    }

    /**
     * Validates the header independently of connection state. Returns an error message, or null if
     * valid.
     */
    @Nullable String validationError() {
        if (!isMasked()) {
            return "WebSocket frame from the client is not masked";
        }
        if ((firstByte & RSV2_OR_3) != 0) {
            return "WebSocket frame has a reserved bit set";
        }
        if (length < 0 || !hasMinimalLengthEncoding()) {
            return "WebSocket frame has an invalid length";
        }
        if (isControl()) {
            return controlFrameError();
        }
        return opcode() > BINARY ? "WebSocket frame has a reserved opcode" : null;
    }

    private @Nullable String controlFrameError() {
        if (opcode() > PONG) {
            return "WebSocket frame has a reserved opcode";
        }
        if (!isFinal() || length > MAX_CONTROL_LENGTH) {
            return "WebSocket control frame is fragmented or too long";
        }
        return isCompressed() ? "WebSocket frame has a reserved bit set" : null;
    }

    private boolean hasMinimalLengthEncoding() {
        return switch (secondByte & LENGTH) {
            case LENGTH_16 -> length >= LENGTH_16;
            case LENGTH_64 -> length > LENGTH_16_MAX;
            default -> true;
        };
    }

    private boolean isMasked() {
        return (secondByte & MASKED) != 0;
    }

    boolean isFinal() {
        return (firstByte & FIN) != 0;
    }

    boolean isCompressed() {
        return (firstByte & RSV1) != 0;
    }

    boolean isControl() {
        return (firstByte & CONTROL) != 0;
    }

    int opcode() {
        return firstByte & OPCODE;
    }

    /** Returns the unvalidated payload length in bytes. */
    long declaredLength() {
        return length;
    }

    /** Returns the payload length in bytes. Call only after checking it against the limits. */
    int length() {
        return (int) length;
    }

    /** Returns the header size in bytes. */
    int size() {
        return size;
    }

    /** Returns the masking key in little-endian order. */
    int mask() {
        return mask;
    }

    /** Returns the header size in bytes of a server frame with the given payload length. */
    static int size(int length) {
        return length < LENGTH_16 ? 2 : 2 + (length <= LENGTH_16_MAX ? Short.BYTES : Long.BYTES);
    }

    /** Writes the header of an unfragmented server message or control frame. */
    static void write(ByteBuf out, int bits, int length) {
        out.writeByte(FIN | bits);
        if (length < LENGTH_16) {
            out.writeByte(length);
        } else if (length <= LENGTH_16_MAX) {
            out.writeByte(LENGTH_16).writeShort(length);
        } else {
            out.writeByte(LENGTH_64).writeLong(length);
        }
    }
}
