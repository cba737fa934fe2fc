package io.patchbay.itests.interop;

import static io.patchbay.itests.interop.RawConnection.bytes;
import static io.patchbay.itests.interop.RawConnection.masked;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.Arrays;
import java.util.Locale;

/** Tests the WebSocket transport at the byte level. */
@ExtendWith(InteropFixture.Extension.class)
class WebSocketBytesIT {
    private static final int TEXT = 0x81;
    private static final int BINARY = 0x82;
    private static final int CLOSE = 0x88;
    private static final int PING = 0x89;
    private static final int PONG = 0x8a;
    private static final byte[] HELLO =
            "[1,\"realm1\",{\"roles\":{\"caller\":{}}}]".getBytes(UTF_8);

    private RawConnection connection;

    @BeforeEach
    void connect(InteropFixture world) throws IOException {
        connection = new RawConnection(world.router().port("http-public"));
    }

    @AfterEach
    void disconnect() throws IOException {
        connection.close();
    }

    /** Sends the example handshake of RFC 6455, section 1.2, and returns the response head. */
    private String upgrade(String protocols) throws IOException {
        String request =
                """
                GET /ws HTTP/1.1
                Host: localhost
                Upgrade: websocket
                Connection: Upgrade
                Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==
                Sec-WebSocket-Version: 13
                Sec-WebSocket-Protocol: %s

                """
                        .formatted(protocols);
        connection.send(request.replace("\n", "\r\n").getBytes(US_ASCII));
        return connection.readHead();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "wamp.2.json | wamp.2.json",
                "wamp.2.msgpack | wamp.2.msgpack",
                "wamp.2.cbor | wamp.2.cbor",
                "wamp.9.other, wamp.2.cbor | wamp.2.cbor",
            })
    void selectsFirstSupportedSubprotocol(String offered, String chosen) throws IOException {
        String response = upgrade(offered);

        assertThat(response).startsWith("HTTP/1.1 101 ");
        assertThat(response.toLowerCase(Locale.ROOT).lines())
                .contains(
                        "sec-websocket-accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo="
                                .toLowerCase(Locale.ROOT),
                        "sec-websocket-protocol: " + chosen);
    }

    @Test
    void rejectsUnknownSubprotocol() throws IOException {
        assertThat(upgrade("wamp.2.other")).startsWith("HTTP/1.1 4");
    }

    @Test
    void runsJsonSession() throws IOException {
        upgrade("wamp.2.json");

        connection.send(masked(TEXT, HELLO));
        RawConnection.Frame welcome = connection.readWebSocketFrame();
        assertThat(welcome.head()).isEqualTo(TEXT);
        assertThat(welcome.text()).startsWith("[2,").contains("\"realm\":\"realm1\"");
        connection.send(masked(TEXT, bytes("'[48,1,{},\"com.example.no\"]'")));
        assertThat(connection.readWebSocketFrame().text())
                .startsWith("[8,48,1,{\"x_no_callee\":true},\"wamp.error.no_such_procedure\"");
        connection.send(masked(TEXT, bytes("'[6,{},\"wamp.close.close_realm\"]'")));
        assertThat(connection.readWebSocketFrame().text())
                .isEqualTo("[6,{},\"wamp.close.goodbye_and_out\"]");
    }

    @Test
    void usesBinaryFramesForBinarySerializers() throws IOException {
        upgrade("wamp.2.msgpack");

        connection.send(masked(BINARY, bytes("93 01 a6'realm1' 81 a5'roles' 81 a6'caller' 80")));

        RawConnection.Frame welcome = connection.readWebSocketFrame();
        assertThat(welcome.head()).isEqualTo(BINARY);
        assertThat(welcome.payload()).startsWith(bytes("93 02"));
    }

    @Test
    void acceptsPingBetweenFragments() throws IOException {
        upgrade("wamp.2.json");

        connection.send(
                masked(0x01, Arrays.copyOf(HELLO, 5)),
                masked(PING, bytes("'abc'")),
                masked(0x00, Arrays.copyOfRange(HELLO, 5, 9)),
                masked(0x80, Arrays.copyOfRange(HELLO, 9, HELLO.length)));

        RawConnection.Frame pong = connection.readWebSocketFrame();
        assertThat(pong.head()).isEqualTo(PONG);
        assertThat(pong.text()).isEqualTo("abc");
        assertThat(connection.readWebSocketFrame().text()).startsWith("[2,");
    }

    @Test
    void echoesCloseFrame() throws IOException {
        upgrade("wamp.2.json");

        connection.send(masked(CLOSE, bytes("03e8")));

        RawConnection.Frame close = connection.readWebSocketFrame();
        assertThat(close.head()).isEqualTo(CLOSE);
        assertThat(close.payload()).startsWith(bytes("03e8"));
        assertThat(connection.isClosed()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "81 02 '[]' | 1002", // not masked
                "c1 82 00000000 '[]' | 1002", // a reserved bit
                "83 82 00000000 '[]' | 1002", // a reserved opcode
                "09 82 00000000 '[]' | 1002", // a fragmented PING
                "81 82 00000000 c328 | 1007", // invalid UTF-8
            })
    void closesWithStatusCodeOnProtocolViolation(String script, int code) throws IOException {
        upgrade("wamp.2.json");

        connection.send(bytes(script));

        RawConnection.Frame close = connection.readWebSocketFrame();
        while (close.head() != CLOSE) { // an ABORT may precede the close frame
            close = connection.readWebSocketFrame();
        }
        assertThat(close.payload()).startsWith(bytes("%04x".formatted(code)));
        assertThat(connection.isClosed()).isTrue();
    }
}
