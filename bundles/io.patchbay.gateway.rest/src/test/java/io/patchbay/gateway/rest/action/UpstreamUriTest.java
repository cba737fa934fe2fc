package io.patchbay.gateway.rest.action;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.util.List;

class UpstreamUriTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "http://up:81|/a b/%20c|x=1&y=ü|http://up:81/a%20b/%20c?x=1&y=%C3%BC",
                "https://up/base/|items|q=a%0D%0Ab|https://up/base/items?q=a%0D%0Ab",
                "http://up|/a?b#c||http://up/a%3Fb%23c",
                "http://up|//other/x||http://up//other/x",
                "http://up|/100%|a=50%,%20|http://up/100%25?a=50%25,%20"
            })
    void encodesIllegalUriCharacters(String host, String path, String query, String expected) {
        assertThat(UpstreamUri.of(host, path, query == null ? "" : query)).hasToString(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a/../b", "/..", "/a/%2e%2E/b", "/a%2f..%2fb", "/a\\..\\b", "/./a"})
    void rejectsDotSegments(String path) {
        assertThatThrownBy(() -> UpstreamUri.of("http://up/base", path, ""))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "http://api.example.com/x,true",
        "http://a.b.example.org/x,true",
        "http://example.org/x,false",
        "http://api.example.com.evil.net/x,false"
    })
    void allowsOnlyListedHosts(String target, boolean expected) {
        assertThat(
                        UpstreamUri.isAllowed(
                                URI.create(target), List.of("API.example.com", "*.example.org")))
                .isEqualTo(expected);
    }
}
