package io.patchbay.http.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.Dict;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

class HttpCredentialsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"authid": "joe"}                                            | ticket     | joe
                    {"iss": "a", "sub": "joe", "vsn": 1, "auth": 1, "device": 1} | oauth2 jwt | joe
                    {"iss": "a", "sub": "id-17"}                                 | jwt        | ''
                    {"sub": "id-17"}                                             | jwt        | ''
                    {"iss": "a", "authid": "joe"}                                | jwt        | ''
                    """)
    void selectsMethodByTokenClaims(String claims, String methods, String authid) {
        String payload =
                Base64.getUrlEncoder().encodeToString(claims.getBytes(StandardCharsets.UTF_8));

        Dict hello = HttpCredentials.token("h." + payload + ".s").orElseThrow().hello();

        assertThat(hello.strings("authmethods")).containsExactly(methods.split(" "));
        assertThat(hello.string("authid", "")).isEqualTo(authid);
    }
}
