package io.patchbay.itests.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.itests.client.ClientConnection;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.WebSocketClientConnection;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.Deflater;

/** Produces valid and malformed WebSocket input. */
final class WebSocketFuzzTransport implements FuzzTransport {
    private static final int CONTINUATION = 0;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int FINAL = 0x80;
    private static final int COMPRESSED = 0x40;

    @Override
    public ClientConnection connect(int port, Format format) throws IOException {
        return WebSocketClientConnection.connect(port, format);
    }

    @Override
    public ClientConnection open(int port, Format format) throws IOException {
        return WebSocketClientConnection.open(port, format);
    }

    /** Returns the upgrade request, usually with an extra header that affects the handshake. */
    @Override
    public byte[] handshake(Format format, Mutator mutator) {
        String extra =
                mutator.any(
                        "",
                        "Sec-WebSocket-Extensions: permessage-deflate\r\n",
                        "Sec-WebSocket-Extensions: permessage-deflate; client_max_window_bits=9\r\n",
                        "Sec-WebSocket-Extensions: permessage-deflate; server_max_window_bits=7,\r\n",
                        "Sec-WebSocket-Protocol: , wamp.2.batched, \r\n",
                        "Origin: http://evil.example\r\n",
                        "Content-Length: 5\r\n",
                        "Transfer-Encoding: chunked\r\n",
                        "X: " + "y".repeat(20_000) + "\r\n");
        String request = new String(WebSocketClientConnection.upgradeRequest(format), ISO_8859_1);
        return request.replaceFirst("Upgrade: websocket", extra + "Upgrade: websocket")
                .getBytes(ISO_8859_1);
    }

    @Override
    public byte[] frame(Format format, byte[] message) {
        return WebSocketClientConnection.frameOf(FINAL | opcode(format), message);
    }

    private static int opcode(Format format) {
        return format.isText() ? WebSocketClientConnection.TEXT : WebSocketClientConnection.BINARY;
    }

    @Override
    public byte[] fuzzedFrames(Format format, byte[] message, Mutator mutator) {
        int opcode = opcode(format);
        return switch (mutator.any(0, 1, 2, 3, 4, 5, 6)) {
            case 0 ->
                    WebSocketClientConnection.frameOf(
                            mutator.any(0, 0x80, 0xb1, 0x83, 0x8f, 2, 1), message);
            case 1 -> fragments(opcode, message, mutator);
            case 2 -> WebSocketClientConnection.frameOf(FINAL | CLOSE, closePayload(mutator));
            case 3 ->
                    WebSocketClientConnection.frameOf(
                            FINAL | PING, mutator.bytes(mutator.any(0, 125, 126)));
            case 4 ->
                    WebSocketClientConnection.frameOf(
                            FINAL | COMPRESSED | opcode, deflated(message));
            case 5 -> WebSocketClientConnection.frameOf(FINAL | COMPRESSED | opcode, message);
            default -> unmasked(FINAL | opcode, message);
        };
    }

    /**
     * Splits a message into two or three fragments, sometimes interleaved with a control frame or a
     * new message.
     */
    private static byte[] fragments(int opcode, byte[] message, Mutator mutator) {
        int half = message.length / 2;
        var frames = new ByteArrayOutputStream();
        frames.writeBytes(WebSocketClientConnection.frameOf(opcode, Arrays.copyOf(message, half)));
        switch (mutator.any(0, 1, 2, 3)) {
            case 0 ->
                    frames.writeBytes(WebSocketClientConnection.frameOf(FINAL | PING, new byte[3]));
            case 1 -> frames.writeBytes(WebSocketClientConnection.frameOf(opcode, new byte[3]));
            case 2 ->
                    frames.writeBytes(WebSocketClientConnection.frameOf(CONTINUATION, new byte[0]));
            default -> {}
        }
        byte[] rest = Arrays.copyOfRange(message, half, message.length);
        frames.writeBytes(WebSocketClientConnection.frameOf(FINAL | CONTINUATION, rest));
        return frames.toByteArray();
    }

    private static byte[] closePayload(Mutator mutator) {
        int code = mutator.any(0, 999, 1000, 1001, 1004, 1005, 1015, 3000, 4999, 5000, 65_535);
        byte[] body = mutator.bytes(mutator.any(0, 1, 2, 10, 125, 126));
        if (body.length >= 2) {
            body[0] = (byte) (code >> 8);
            body[1] = (byte) code;
        }
        return body;
    }

    private static byte[] deflated(byte[] message) {
        var deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true);
        try {
            deflater.setInput(message);
            var out = new byte[message.length + 64];
            int length = deflater.deflate(out, 0, out.length, Deflater.SYNC_FLUSH);
            return Arrays.copyOf(out, Math.max(0, length - 4));
        } finally {
            deflater.end();
        }
    }

    private static byte[] unmasked(int firstByte, byte[] message) {
        byte[] frame = WebSocketClientConnection.frameOf(firstByte, message);
        frame[1] &= 0x7f;
        return frame;
    }
}
