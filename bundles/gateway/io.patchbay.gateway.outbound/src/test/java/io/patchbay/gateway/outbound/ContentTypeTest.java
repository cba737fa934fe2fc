package io.patchbay.gateway.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;

class ContentTypeTest {
    private static byte[] bytes(String octets) {
        return octets.getBytes(ISO_8859_1);
    }

    static List<Arguments> bodies() {
        return List.of(
                arguments("application/problem+json", "[\"\u00c3\u00bc\"]", List.of("ü")),
                arguments("Application/JSON; Charset=\"ISO-8859-1\"", "[\"ü\"]", List.of("ü")),
                arguments("application/json", "{oops", "{oops"),
                arguments("application/json", "null", null),
                arguments("application/json", "", ""),
                arguments("text/plain; charset=iso-8859-1", "Zürich", "Zürich"),
                arguments("text/plain; charset=utf-16", "\u00fe\u00ff\0a", "a"),
                arguments("text/plain; charset=unknown", "a", bytes("a")),
                arguments("text/plain", "Zürich", bytes("Zürich")),
                arguments("text/plain", "\0a", bytes("\0a")),
                arguments("application/atom+xml", "<a/>", "<a/>"),
                arguments("", "a", "a"),
                arguments("application/octet-stream", "a", bytes("a")),
                arguments("image/png", "", ""));
    }

    @ParameterizedTest
    @MethodSource("bodies")
    void decodesWithoutChangingData(String type, String octets, Object expected) {
        assertThat(ContentType.of(List.of(type)).decode(bytes(octets), new DecodeBudget()))
                .isEqualTo(expected);
    }

    @Test
    void rejectsTextThatTheCharsetCannotRepresent() {
        var latin1 = ContentType.of(List.of("text/plain; charset=iso-8859-1"));

        assertThatIllegalArgumentException().isThrownBy(() -> latin1.encode("€"));
    }
}
