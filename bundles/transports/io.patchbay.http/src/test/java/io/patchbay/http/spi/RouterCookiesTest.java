package io.patchbay.http.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.testkit.TestClient;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class RouterCookiesTest {
    private static Map<String, String> cookies(String... headers) {
        Map<String, List<String>> headerMap =
                headers.length == 0 ? Map.of() : Map.of("cookie", Arrays.asList(headers));
        return RouterCookies.of(
                new HttpRequest(
                        "GET", "/ws", Map.of(), headerMap, new byte[0], TestClient.local()));
    }

    @Test
    void keepsOnlyCookiesWithRouterPrefix() {
        assertThat(cookies("a=b; bondy_ticket_com.acme=x.y-z_; session=secret"))
                .containsExactly(Map.entry("bondy_ticket_com.acme", "x.y-z_"));
    }

    @Test
    void parsesMultipleHeadersAndQuotedValues() {
        assertThat(cookies("bondy_a=1", "bondy_b=\"2\";bondy_c="))
                .containsOnly(
                        Map.entry("bondy_a", "1"),
                        Map.entry("bondy_b", "2"),
                        Map.entry("bondy_c", ""));
    }

    @Test
    void usesFirstValueOfDuplicateCookie() {
        assertThat(cookies("bondy_a=1; bondy_a=2")).containsExactly(Map.entry("bondy_a", "1"));
    }

    @Test
    void ignoresMalformedCookies() {
        assertThat(cookies()).isEmpty();
        assertThat(cookies("", ";;", "bondy_", "=bondy_", "bondy_a")).isEmpty();
    }

    @Test
    void limitsNumberOfCookies() {
        String header =
                IntStream.range(0, 100)
                        .mapToObj(i -> "bondy_" + i + "=x")
                        .collect(Collectors.joining(";"));

        assertThat(cookies(header)).hasSize(10);
    }
}
