package io.patchbay.itests.interop;

import static io.patchbay.itests.interop.RawConnection.bytes;
import static io.patchbay.itests.interop.RawConnection.frame;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;

/** Tests the RawSocket transport at the byte level. */
@ExtendWith(InteropFixture.Extension.class)
class RawSocketBytesIT {
    private static final String HELLO =
            "[1,\"realm1\",{\"roles\":{\"publisher\":{},\"subscriber\":{},\"caller\":{},\"callee\":{}}}]";
    private static final String VIOLATION = "\"wamp.error.protocol_violation\"";

    private RawConnection connection;

    @BeforeEach
    void connect(InteropFixture world) throws IOException {
        connection = new RawConnection(world.router().port("rawsocket-default"));
    }

    @AfterEach
    void disconnect() throws IOException {
        connection.close();
    }

    private void handshake() throws IOException {
        connection.send(bytes("7f f1 0000"));
        connection.read(4);
    }

    private void send(String json) throws IOException {
        connection.send(frame(0, json.getBytes(UTF_8)));
    }

    private String read() throws IOException {
        RawConnection.Frame frame = connection.readFrame();
        assertThat(frame.head()).as("a WAMP message").isZero();
        return frame.text();
    }

    private void join() throws IOException {
        handshake();
        send(HELLO);
        read();
    }

    private String exchange(String json) throws IOException {
        send(json);
        return read();
    }

    @ParameterizedTest
    @CsvSource({"1, JSON", "2, MessagePack", "3, CBOR", "4, UBJSON"})
    void negotiatesSerializer(int id) throws IOException {
        connection.send(bytes("7f f%x 0000".formatted(id)));

        assertThat(connection.read(4)).isEqualTo(bytes("7f f%x 0000".formatted(id)));
    }

    @ParameterizedTest
    @CsvSource({
        "7f fe 0000, 7f 10 0000", // an unknown serializer
        "7f f1 0001, 7f 30 0000", // reserved bits
    })
    void rejectsInvalidHandshakeWithErrorCode(String request, String response) throws IOException {
        connection.send(bytes(request));

        assertThat(connection.read(4)).isEqualTo(bytes(response));
        assertThat(connection.isClosed()).isTrue();
    }

    @Test
    void closesConnectionWithoutMagicByte() throws IOException {
        connection.send(bytes("'GET / HTTP/1.1' 0d0a 0d0a"));

        assertThat(connection.isClosed()).isTrue();
    }

    @Test
    void echoesPingPayloadInPong() throws IOException {
        handshake();

        connection.send(frame(1, bytes("'abc'")));

        RawConnection.Frame pong = connection.readFrame();
        assertThat(pong.head()).isEqualTo(2);
        assertThat(pong.text()).isEqualTo("abc");
    }

    @Test
    void runsJsonSession() throws IOException {
        handshake();

        assertThat(exchange(HELLO)).matches("\\[2,\\d+,\\{.*\"realm\":\"realm1\".*}]");
        String subscription = valueAfter("[33,1,", exchange("[32,1,{},\"com.example.bytes\"]"));
        send("[16,2,{\"exclude_me\":false},\"com.example.bytes\",[\"grün\",1.50],{\"n\":null}]");
        assertThat(read())
                .startsWith("[36," + subscription + ",")
                .endsWith(",{},[\"grün\",1.50],{\"n\":null}]");
        assertThat(exchange("[16,3,{\"acknowledge\":true},\"com.example.bytes\"]"))
                .matches("\\[17,3,\\d+]");
        assertThat(exchange("[34,4," + subscription + "]")).startsWith("[35,4");
        String registration = valueAfter("[65,5,", exchange("[64,5,{},\"com.example.bytes\"]"));
        assertThat(exchange("[48,6,{},\"com.example.bytes\",[1],{\"a\":[]}]"))
                .isEqualTo("[68,1," + registration + ",{},[1],{\"a\":[]}]");
        assertThat(exchange("[70,1,{},[2]]")).isEqualTo("[50,6,{},[2]]");
        assertThat(exchange("[48,7,{},\"com.example.bytes\"]"))
                .isEqualTo("[68,2," + registration + ",{}]");
        assertThat(exchange("[8,68,2,{},\"com.example.error\",[],{\"why\":\"so\"}]"))
                .isEqualTo("[8,48,7,{},\"com.example.error\",[],{\"why\":\"so\"}]");
        assertThat(exchange("[66,8," + registration + "]")).startsWith("[67,8");
        assertThat(exchange("[48,9,{},\"com.example.bytes\"]"))
                .startsWith("[8,48,9,{\"x_no_callee\":true},\"wamp.error.no_such_procedure\"");
        assertThat(exchange("[6,{},\"wamp.close.close_realm\"]"))
                .isEqualTo("[6,{},\"wamp.close.goodbye_and_out\"]");
        assertThat(exchange(HELLO)).as("another session").startsWith("[2,");
    }

    private static String valueAfter(String prefix, String message) {
        assertThat(message).startsWith(prefix).endsWith("]");
        return message.substring(prefix.length(), message.length() - 1);
    }

    @Test
    void runsMessagePackSession() throws IOException {
        connection.send(bytes("7f f2 0000"));
        connection.read(4);

        connection.send(frame(0, bytes("93 01 a6'realm1' 81 a5'roles' 81 a6'caller' 80")));
        assertThat(connection.readFrame().payload()).startsWith(bytes("93 02"));
        connection.send(frame(0, bytes("94 30 01 80 ae'com.example.no'")));
        assertThat(connection.readFrame().payload())
                .startsWith(
                        bytes(
                                "96 08 30 01 81 ab'x_no_callee' c3 bc'wamp.error.no_such_procedure' 91"));
        connection.send(frame(0, bytes("93 06 80 b6'wamp.close.close_realm'")));
        assertThat(connection.readFrame().payload())
                .isEqualTo(bytes("93 06 80 ba'wamp.close.goodbye_and_out'"));
    }

    @Test
    void runsCborSession() throws IOException {
        connection.send(bytes("7f f3 0000"));
        connection.read(4);

        connection.send(frame(0, bytes("83 01 66'realm1' a1 65'roles' a1 66'caller' a0")));
        assertThat(connection.readFrame().payload()).startsWith(bytes("83 02"));
        connection.send(frame(0, bytes("84 18 30 01 a0 6e'com.example.no'")));
        assertThat(connection.readFrame().payload())
                .startsWith(
                        bytes(
                                "86 08 1830 01 a1 6b'x_no_callee' f5 781c'wamp.error.no_such_procedure' 81"));
        connection.send(frame(0, bytes("83 06 a0 76'wamp.close.close_realm'")));
        assertThat(connection.readFrame().payload())
                .isEqualTo(bytes("83 06 a0 781a'wamp.close.goodbye_and_out'"));
    }

    @Test
    void acceptsInputOneByteAtATime() throws IOException {
        connection.sendByteByByte(bytes("7f f1 0000"));
        connection.sendByteByByte(frame(0, HELLO.getBytes(UTF_8)));

        assertThat(connection.read(4)).isEqualTo(bytes("7f f1 0000"));
        assertThat(read()).startsWith("[2,");
    }

    @Test
    void acceptsPipelinedHandshakeAndMessages() throws IOException {
        connection.send(
                bytes("7f f1 0000"),
                frame(0, HELLO.getBytes(UTF_8)),
                frame(0, bytes("'[32,1,{},\"com.example.bytes\"]'")),
                frame(0, bytes("'[6,{},\"wamp.close.close_realm\"]'")));

        assertThat(connection.read(4)).isEqualTo(bytes("7f f1 0000"));
        assertThat(read()).startsWith("[2,");
        assertThat(read()).startsWith("[33,1,");
        assertThat(read()).startsWith("[6,");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                HELLO, // duplicate HELLO
                "[2,1,{}]",
                "[99,1]",
                "[32,1,{}]",
                "[32,1,{},\"com.example\"] ]",
                "[32,\"1\",{},\"com.example\"]",
                "[32,9007199254740993,{},\"com.example\"]",
                "[70,1,{}]",
                "{}",
                "nonsense",
            })
    void abortsOnProtocolViolation(String message) throws IOException {
        join();

        assertThat(exchange(message)).startsWith("[3,").contains(VIOLATION);
        assertThat(connection.isClosed()).isTrue();
    }

    @Test
    void abortsOnMessageBeforeHello() throws IOException {
        handshake();

        assertThat(exchange("[32,1,{},\"com.example\"]")).startsWith("[3,").contains(VIOLATION);
        assertThat(connection.isClosed()).isTrue();
    }
}
