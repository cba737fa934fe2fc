package io.patchbay.cluster.swim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.scalecube.cluster.Member;
import io.scalecube.cluster.membership.MemberStatus;
import io.scalecube.cluster.transport.api.Message;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.HexFormat;
import java.util.List;

/** ScaleCube's non-public types are covered by the tests that run several nodes. */
class SwimCodecTest {
    @Test
    void preservesHeadersAndData() throws IOException {
        var member = new Member("id", "n1", "n1@host:1", "patchbay");
        for (Object data :
                List.of("text", new byte[] {1, 2}, new byte[0], member, MemberStatus.DEAD)) {
            Message sent = Message.withData(data).qualifier("q").correlationId(null).build();

            Message received = decode(SwimCodec.encode(sent));

            assertThat(received.headers()).isEqualTo(sent.headers());
            assertThat(received.<Object>data()).isEqualTo(data);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "", // truncated
                "aced0005", // Java serialization
                "7fffffff", // too many headers
                "000000007f", // unknown tag
                "00000000017fffffff", // huge array
                "00000000077fffffff", // huge gossip list
                "000000000a7fffffff", // huge membership table
                "000000000cff7fffffff", // huge metadata
                "000000000963" // unknown enum constant
            })
    void rejectsMalformedMessage(String hex) {
        assertThatIOException().isThrownBy(() -> decode(HexFormat.of().parseHex(hex)));
    }

    @Test
    void rejectsDeepNesting() {
        byte[] nested = HexFormat.of().parseHex("0000000002".repeat(100_000));

        assertThatIOException().isThrownBy(() -> decode(nested)).withMessageContaining("nested");
    }

    private static Message decode(byte[] data) throws IOException {
        return SwimCodec.decode(data, 0, data.length);
    }
}
