package io.patchbay.api.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class RequestHeadersTest {
    @Test
    void joinsRepeatedHeadersAndOmitsRouterCookies() {
        var headers =
                RequestHeaders.of(
                        Map.of(
                                "accept",
                                List.of("a b", "c"),
                                "cookie",
                                List.of("sid=1;bondy_ticket_other=secret", "lang=en")));

        assertThat(headers.toMap())
                .isEqualTo(Map.of("accept", "a b, c", "cookie", "sid=1; lang=en"));
    }
}
