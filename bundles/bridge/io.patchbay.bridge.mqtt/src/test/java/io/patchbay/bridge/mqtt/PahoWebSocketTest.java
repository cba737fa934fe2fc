package io.patchbay.bridge.mqtt;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.eclipse.paho.mqttv5.client.websocket.WebSocketFrame;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/** {@link MqttConnectorIT} tests the exchange with a real broker. */
class PahoWebSocketTest {
    private static final HexFormat HEX = HexFormat.of();

    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 403 Forbidden|Transfer-Encoding: chunked||7fffffff|, HTTP status 403",
        "HTTP/1.1 101 Switching Protocols|Connection: Upgrade|Upgrade: websocket||, protocol",
        "HTTP/1.1 101 Switching Protocols|Endless: header, too long",
        "SSH-2.0-OpenSSH|Invalid identification||, not HTTP",
        "'', not HTTP"
    })
    void explainsFailedHandshake(String response, String reason) {
        assertThatIOException()
                .isThrownBy(() -> open("ws://a", () -> response))
                .withMessageContainingAll("did not upgrade", reason);
    }

    @ParameterizedTest
    @CsvSource({
        "ws://a, /, a",
        "wss://a?t=b://c, /?t=b://c, a",
        "ws://[::1]:81/\u00e4?t=%20, /%C3%A4?t=%20, [::1]:81"
    })
    void sendsTargetAndHeaders(String address, String target, String host) throws Exception {
        open(address, acceptance(""));

        assertThat(sent.toString(ISO_8859_1))
                .startsWith("GET " + target + " HTTP/1.1\r\nHost: " + host + "\r\n")
                .contains("\r\nauthorization: Bearer a\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Connection:Upgrade", "Server:|Connection: Upgrade"})
    void acceptsHeaderWithoutSpaceOrValue(String headers) throws Exception {
        Supplier<String> response = acceptance("82023a61");

        InputStream input =
                open("ws://a", () -> response.get().replace("Connection: Upgrade", headers));

        assertThat(input.readNBytes(2)).asString(ISO_8859_1).isEqualTo(":a");
    }

    @Test
    void performsHandshakesConcurrently() throws Exception {
        Callable<Integer> firstByte =
                () -> {
                    var peer = new PahoWebSocketTest();
                    return peer.open("ws://a", peer.acceptance("820161")).read();
                };

        try (var threads = Executors.newFixedThreadPool(8)) {
            for (var result : threads.invokeAll(Collections.nCopies(5000, firstByte))) {
                assertThat(result.get()).isEqualTo((int) 'a');
            }
        }
    }

    @Test
    void silentServerDoesNotDelayOtherHandshakes() throws Exception {
        var other = new PahoWebSocketTest();
        var handshake = new FutureTask<>(() -> other.open("ws://b", other.acceptance("")));
        Supplier<String> response = acceptance("");

        open(
                "ws://a",
                () -> {
                    Thread.startVirtualThread(handshake);
                    await().until(handshake::isDone);
                    return response.get();
                });

        assertThat(handshake.get()).isNotNull();
    }

    @Test
    void streamsFramesOfAnyLengthAndAnswersPingBetweenThem() throws Exception {
        String frames = "020161" + "890107" + "8a0100" + "0000" + "807f7fffffffffffffff";
        InputStream input = open("ws://a", acceptance(frames));
        sent.reset();

        assertThat(input.readNBytes(3)).asString(ISO_8859_1).isEqualTo("axx");

        await().until(() -> sent.size() > 0);
        var pong = new WebSocketFrame(sent.toByteArray());
        assertThat(pong.getOpcode()).isEqualTo((byte) 0xA);
        assertThat(pong.getPayload()).containsExactly(7);
    }

    @ParameterizedTest
    @CsvSource({"8101, non-binary", "880203e9, status 1001"})
    void failsOnFrame(String frame, String reason) throws Exception {
        InputStream input = open("ws://a", acceptance(frame));

        assertThatIOException().isThrownBy(input::read).withMessageContaining(reason);
    }

    /** Once this fails, reconsider {@link WebSocketPayloadStream}. */
    @ParameterizedTest
    @ValueSource(strings = {"8900", "800161"})
    void pahoCannotReadPingOrContinuation(String frame) {
        assertThatIOException()
                .isThrownBy(
                        () -> new WebSocketFrame(new ByteArrayInputStream(HEX.parseHex(frame))));
    }

    private Supplier<String> acceptance(String frames) throws Exception {
        var sha1 = MessageDigest.getInstance("SHA-1");
        return () -> {
            String key = sent.toString(ISO_8859_1).replaceFirst("(?s).*Key: (\\S+).*", "$1");
            byte[] text = (key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").getBytes(ISO_8859_1);
            return "HTTP/1.1 101 OK|Connection: Upgrade|Upgrade: websocket|"
                    + "Sec-WebSocket-Protocol: mqtt|Sec-WebSocket-Accept: "
                    + Base64.getEncoder().encodeToString(sha1.digest(text))
                    + "||"
                    + new String(HEX.parseHex(frames), ISO_8859_1);
        };
    }

    /** Connects to a peer that sends the response, followed by an endless stream of x. */
    private InputStream open(String address, Supplier<String> response) throws IOException {
        var peer =
                new InputStream() {
                    private String text = "";
                    private int position;

                    @Override
                    public int read() {
                        if (position == 0) {
                            text = response.get().replace("|", "\r\n");
                        }
                        return position < text.length() ? text.charAt(position++) : 'x';
                    }
                };
        MqttEndpoint endpoint = MqttEndpoint.parse(address, false).orElseThrow();
        return new PahoWebSocket(sent).open(peer, endpoint, Map.of("authorization", "Bearer a"));
    }
}
