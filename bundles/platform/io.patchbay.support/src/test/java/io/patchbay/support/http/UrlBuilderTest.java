package io.patchbay.support.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.Map;

class UrlBuilderTest {
    private static final UrlBuilder USERS = UrlBuilder.of("http://up/base").append("/users/");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "http://up:81|/a b/%20c|x=1&y=ü|http://up:81/a%20b/%20c?x=1&y=%C3%BC",
                "https://up/base/|items|q=a%0D%0Ab|https://up/base/items?q=a%0D%0Ab",
                "http://up|/a?b#c|#|http://up/a%3Fb%23c?%23",
                "http://up|//other/x|''|http://up//other/x?",
                "http://up|/100%|a=50%,%20|http://up/100%25?a=50%25,%20",
                "http://up/a?key=%2F|b|x=1|http://up/a/b?key=%2F&x=1"
            })
    void encodesIllegalUriCharacters(String base, String path, String query, String expected) {
        assertThat(UrlBuilder.of(base).path(path).query(query).build()).hasToString(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://up", "http://up/a/", "https://[::1]:8/a?code=a%2Bb&x"})
    void keepsBaseUrlExactly(String url) {
        assertThat(UrlBuilder.of(url).append("").build()).hasToString(url);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "up",
                "ftp://up",
                "http://",
                "http://a:b@up",
                "http://up#a",
                "http://a:70000"
            })
    void rejectsInvalidBaseUrl(String url) {
        assertThat(UrlBuilder.isValid(url)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/a/../b",
                "/..",
                "..",
                "/a/%2e%2E/b",
                "/a%2f..%2fb",
                "/a\\..\\b",
                "/./a",
                "/a/..;x/b",
                "/a/..%3B/b",
                "/a/%252e%25%32%65/b",
                "/a/..%20/b",
                "/a/..%00"
            })
    void rejectsDotSegments(String path) {
        assertThatIllegalArgumentException().isThrownBy(() -> USERS.path(path).build());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", " ", ".", "..", "..;", ";a", "../a", "a/b", "a\\b", "a%2Fb", "%252e%2e"})
    void rejectsValueThatSomeServerReadsAsAnotherPath(String value) {
        assertThatIllegalArgumentException().isThrownBy(() -> USERS.value(value));
    }

    @Test
    void encodesValueForItsPosition() {
        UrlBuilder relative =
                UrlBuilder.RELATIVE.value("a?b#c;d ü..%").append(".json?q=").value("../&x=1");

        assertThat(UrlBuilder.of("http://up?key=1").append(relative.toString()).build())
                .hasToString("http://up/a%3Fb%23c%3Bd%20%C3%BC..%25.json?key=1&q=..%2F%26x%3D1");
    }

    @Test
    void allowsSlashesOnRequestButNoDotSegments() {
        assertThat(USERS.value("a/b", true).build()).hasToString("http://up/base/users/a%2Fb");
        assertThatIllegalArgumentException().isThrownBy(() -> USERS.value("a/../b", true));
    }

    @Test
    void addsParametersUnlessTheyAreAlreadySet() {
        UrlBuilder url = UrlBuilder.of("http://up/?role=guest");

        assertThat(url.parameters(Map.of("a&b", Arrays.asList(1, null, "="))).build())
                .hasToString("http://up/?role=guest&a%26b=1&a%26b=%3D");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> url.parameters(Map.of("role", "admin")));
    }
}
