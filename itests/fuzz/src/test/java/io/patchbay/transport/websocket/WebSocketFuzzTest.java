package io.patchbay.transport.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.http.server.HttpListener;
import io.patchbay.itests.fuzz.SocketFuzzTarget;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Fuzzes WebSocket frames, compression and batches. The first byte selects the subprotocol, or
 * makes the opening handshake part of the input.
 */
class WebSocketFuzzTest extends SocketFuzzTarget {
    private static final List<String> SUBPROTOCOLS =
            List.of("json", "msgpack", "json.batched", "msgpack.batched");

    @Override
    protected void listen(Path socket) {
        var settings =
                SettingsBinder.bind(
                        WebSocketSettings.class,
                        Map.of(
                                "message.limit", "64KiB",
                                "compression.threshold", "8B",
                                "compression.context.takeover", "true"));
        new HttpListener(loops, configuration("io.patchbay.http-public", socket))
                .bindUpgrade(
                        new WebSocketEndpoint(loops, router, settings),
                        Map.of(HttpRoute.LISTENER, "public"));
    }

    @Override
    protected List<byte[]> seeds() {
        HexFormat hex = HexFormat.of();
        byte[] compressed = hex.parseHex("f248cdc9c90700");
        byte[] ping = frame(0x89, new byte[2]);
        byte[] close = frame(0x88, hex.parseHex("03e86f6b"));
        byte[] text = "[\"é\"]\u001e[1]\u001e".getBytes(UTF_8);
        byte[] batch = hex.parseHex("000000029101" + "0000000492010203");
        return List.of(
                concat(new byte[] {0}, frame(0x01, text), ping, frame(0x80, text), close),
                concat(new byte[] {0}, frame(0xc1, compressed), frame(0xc1, compressed)),
                concat(new byte[] {1}, frame(0x82, batch), frame(0xc2, compressed), close),
                concat(new byte[] {2}, frame(0x81, text), ping),
                concat(new byte[] {3}, frame(0x82, batch), frame(0x82, batch)),
                concat(new byte[] {4}, handshake("json"), frame(0x81, text)));
    }

    @Override
    protected void run(byte[] input) throws IOException {
        if (input.length == 0) {
            return;
        }
        int variant = Byte.toUnsignedInt(input[0]) % (SUBPROTOCOLS.size() + 1);
        try (SocketChannel channel = connect()) {
            if (variant < SUBPROTOCOLS.size()) {
                channel.write(ByteBuffer.wrap(handshake(SUBPROTOCOLS.get(variant))));
                assertThat(new BufferedReader(Channels.newReader(channel, US_ASCII)).readLine())
                        .startsWith("HTTP/1.1 101 ");
            }
            sendAndAwaitClose(channel, Arrays.copyOfRange(input, 1, input.length));
        }
    }

    private static byte[] handshake(String subprotocol) {
        return """
        GET /ws HTTP/1.1
        Host: localhost
        Origin: http://localhost
        Upgrade: websocket
        Connection: Upgrade
        Sec-WebSocket-Version: 13
        Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==
        Sec-WebSocket-Protocol: wamp.2.%s
        Sec-WebSocket-Extensions: permessage-deflate; client_max_window_bits

        """
                .formatted(subprotocol)
                .replace("\n", "\r\n")
                .getBytes(US_ASCII);
    }

    /** Returns a short frame whose mask is zero, which leaves the payload readable. */
    private static byte[] frame(int flagsAndOpcode, byte[] payload) {
        byte[] header = {(byte) flagsAndOpcode, (byte) (0x80 | payload.length), 0, 0, 0, 0};
        return concat(header, payload);
    }
}
