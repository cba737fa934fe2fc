package io.patchbay.bench.wire;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Client-side WebSocket framing (RFC 6455). Masks outbound frames, reassembles fragments and
 * optionally uses permessage-deflate.
 */
public final class WebSocketFraming implements Framing {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final int FIN = 0x80;
    private static final int COMPRESSED = 0x40;
    private static final int MASKED = 0x80;
    private static final int CONTINUATION = 0x0;
    private static final int TEXT = 0x1;
    private static final int BINARY = 0x2;
    private static final int CLOSE = 0x8;
    private static final int PING = 0x9;
    private static final int PONG = 0xa;

    /**
     * A fixed masking key. The router must still unmask every frame, and a new key per frame would
     * slow down the load generator.
     */
    private static final int MASK = 0x5ac31f97;

    private final Format format;
    private final String host;
    private final String path;
    private final ByteArrayBuilder fragments = new ByteArrayBuilder(0);
    private final @Nullable MessageDeflate deflate;
    private boolean receivingCompressed;

    public WebSocketFraming(Format format, String host, String path, boolean useDeflate) {
        this.format = format;
        this.host = host;
        this.path = path;
        this.deflate = useDeflate ? new MessageDeflate() : null;
    }

    @Override
    public byte[] handshakeRequest() {
        String extensions = deflate == null ? "" : "Sec-WebSocket-Extensions: permessage-deflate\n";
        return """
        GET %s HTTP/1.1
        Host: %s
        Upgrade: websocket
        Connection: Upgrade
        Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==
        Sec-WebSocket-Version: 13
        Sec-WebSocket-Protocol: %s
        Origin: http://%s
        %s
        """
                .formatted(path, host, format.subprotocol(), host, extensions)
                .replace("\n", "\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public int readHandshakeResponse(byte[] data, int from, int to) {
        int end = endOfHeaders(data, from, to);
        if (end < 0) {
            return -1;
        }
        String head = new String(data, from, end - from, StandardCharsets.ISO_8859_1);
        if (!head.startsWith("HTTP/1.1 101")) {
            throw new WireProtocolException("WebSocket handshake rejected: " + head.strip());
        }
        if (deflate != null && !head.contains("permessage-deflate")) {
            throw new WireProtocolException("the router declined permessage-deflate");
        }
        return end;
    }

    private static int endOfHeaders(byte[] data, int from, int to) {
        for (int i = from + 3; i < to; i++) {
            if (data[i] == '\n'
                    && data[i - 1] == '\r'
                    && data[i - 2] == '\n'
                    && data[i - 3] == '\r') {
                return i + 1;
            }
        }
        return -1;
    }

    @Override
    public void beginFrame(ByteArrayBuilder out, int length) {
        if (deflate == null) {
            header(out, format.isText() ? TEXT : BINARY, length);
        }
    }

    @Override
    public void endFrame(ByteArrayBuilder out, int bodyStart) {
        if (deflate == null) {
            mask(out.array(), bodyStart, out.size());
            return;
        }
        ByteArrayBuilder body =
                MessageDeflate.compress(out.array(), bodyStart, out.size() - bodyStart);
        out.setSize(bodyStart);
        writeFrame(
                out, COMPRESSED | (format.isText() ? TEXT : BINARY), body.array(), 0, body.size());
    }

    @Override
    public void writePong(ByteArrayBuilder out, byte[] data, int from, int length) {
        writeFrame(out, PONG, data, from, length);
    }

    private static void writeFrame(
            ByteArrayBuilder out, int opcode, byte[] data, int from, int length) {
        header(out, opcode, length);
        int bodyStart = out.size();
        out.put(data, from, length);
        mask(out.array(), bodyStart, out.size());
    }

    private static void header(ByteArrayBuilder out, int opcode, int length) {
        out.put(FIN | opcode);
        if (length < 126) {
            out.put(MASKED | length);
        } else if (length < 0x1_0000) {
            out.put(MASKED | 126);
            out.putBigEndian(length, 2);
        } else {
            out.put(MASKED | 127);
            out.putBigEndian(length, 8);
        }
        out.putBigEndian(MASK, 4);
    }

    private static void mask(byte[] data, int from, int to) {
        long mask64 = ((long) MASK << 32) | (MASK & 0xffff_ffffL);
        int i = from;
        for (; i + 8 <= to; i += 8) {
            LONG.set(data, i, (long) LONG.get(data, i) ^ mask64);
        }
        for (int shift = 24; i < to; i++, shift = (shift + 24) % 32) {
            data[i] ^= (byte) (MASK >>> shift);
        }
    }

    @Override
    public int readFrame(byte[] data, int from, int to, Sink sink) {
        if (to - from < 2) {
            return from;
        }
        int lengthCode = data[from + 1] & 0x7f;
        int extendedLengthBytes = lengthCode == 127 ? 8 : lengthCode == 126 ? 2 : 0;
        int bodyOffset = from + 2 + extendedLengthBytes;
        if (bodyOffset > to) {
            return from;
        }
        long length =
                extendedLengthBytes == 0
                        ? lengthCode
                        : bigEndian(data, from + 2, extendedLengthBytes);
        if (length > to - bodyOffset) {
            return from;
        }
        deliver(data[from], data, bodyOffset, (int) length, sink);
        return bodyOffset + (int) length;
    }

    private void deliver(byte firstByte, byte[] data, int bodyOffset, int length, Sink sink) {
        switch (firstByte & 0xf) {
            case CLOSE ->
                    sink.onClose(
                            "WebSocket closed with status "
                                    + (length < 2 ? 1005 : bigEndian(data, bodyOffset, 2)));
            case PING -> sink.onPing(data, bodyOffset, length);
            case PONG -> {}
            case CONTINUATION -> fragment(firstByte, data, bodyOffset, length, sink);
            default -> {
                receivingCompressed = (firstByte & COMPRESSED) != 0;
                if (firstByte < 0 && !receivingCompressed) {
                    sink.onMessage(data, bodyOffset, length);
                } else {
                    fragment(firstByte, data, bodyOffset, length, sink);
                }
            }
        }
    }

    private void fragment(byte firstByte, byte[] data, int bodyOffset, int length, Sink sink) {
        fragments.put(data, bodyOffset, length);
        boolean last = firstByte < 0;
        if (last) {
            ByteArrayBuilder message =
                    deflate != null && receivingCompressed
                            ? deflate.decompress(fragments)
                            : fragments;
            sink.onMessage(message.array(), 0, message.size());
            fragments.clear();
        }
    }

    private static long bigEndian(byte[] data, int from, int width) {
        long value = 0;
        for (int i = from; i < from + width; i++) {
            value = (value << 8) | (data[i] & 0xff);
        }
        return value;
    }
}
