package io.patchbay.bench.plugin;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;

import java.nio.ByteBuffer;

/**
 * A WebSocket client with the JSON serializer. It understands only what the benchmark makes the
 * router send: short frames that no write divides.
 */
final class MemorySession extends MemoryChannel {
    /** The same headers as those of the load driver, because the router keeps them. */
    private static final byte[] UPGRADE =
            """
            GET /ws HTTP/1.1\r
            Host: 127.0.0.1:18080\r
            Upgrade: websocket\r
            Connection: Upgrade\r
            Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Protocol: wamp.2.json\r
            Origin: http://127.0.0.1:18080\r
            \r
            """
                    .getBytes(US_ASCII);

    private static final int FIN = 0x80;
    private static final int MASKED = 0x80;
    private static final int TEXT = 0x1;
    private static final int CLOSE = 0x8;
    private static final int PING = 0x9;
    private static final int PONG = 0xa;
    private static final int LENGTH_16_BIT = 126;

    /** The behavior of a client. Called on the event loop. */
    interface Script {
        void onUpgraded(MemorySession session);

        /**
         * Handles a WAMP message.
         *
         * @param fields the type, two further elements and the rest of the message
         */
        void onMessage(MemorySession session, int type, String[] fields);

        void onFailure(String reason);
    }

    final int index;

    /** Written on the event loop, before the script reports that the session has subscribed. */
    volatile long subscription;

    private final Script script;

    @SuppressWarnings("UnusedVariable") // stands in for the objects of a socket
    private final byte[] ballast;

    private boolean isUpgraded;

    MemorySession(Channel server, int index, int ballastBytes, Script script) {
        super(server);
        this.index = index;
        this.script = script;
        this.ballast = new byte[ballastBytes];
    }

    /** Lets the listener accept the connection, and starts the opening handshake. */
    void open() {
        parent().eventLoop()
                .execute(
                        () -> {
                            parent().pipeline().fireChannelRead(this);
                            deliver(UPGRADE);
                        });
    }

    /** Sends a WAMP message of up to 125 bytes. Thread-safe. */
    void send(String message) {
        send(TEXT, message.getBytes(US_ASCII));
    }

    private void send(int opcode, byte[] payload) {
        ByteBuffer frame = ByteBuffer.allocate(6 + payload.length);
        frame.put((byte) (FIN | opcode)).put((byte) (MASKED | payload.length)).putInt(0);
        deliver(frame.put(payload).array());
    }

    @Override
    void onWritten(ByteBuf bytes) {
        if (isUpgraded) {
            while (bytes.isReadable()) {
                readFrame(bytes);
            }
        } else if (bytes.toString(US_ASCII).startsWith("HTTP/1.1 101")) {
            isUpgraded = true;
            script.onUpgraded(this);
        } else {
            script.onFailure(bytes.toString(US_ASCII));
        }
    }

    private void readFrame(ByteBuf bytes) {
        int opcode = bytes.readByte() & 0xf;
        int length = bytes.readUnsignedByte();
        ByteBuf payload =
                bytes.readSlice(length == LENGTH_16_BIT ? bytes.readUnsignedShort() : length);
        switch (opcode) {
            case PING -> send(PONG, new byte[0]);
            case CLOSE -> {
                script.onFailure(payload.skipBytes(Short.BYTES).toString(US_ASCII));
                send(CLOSE, new byte[0]);
            }
            default -> {
                String elements = payload.toString(1, payload.readableBytes() - 2, US_ASCII);
                String[] fields = elements.split(",", 4);
                script.onMessage(this, Integer.parseInt(fields[0]), fields);
            }
        }
    }
}
