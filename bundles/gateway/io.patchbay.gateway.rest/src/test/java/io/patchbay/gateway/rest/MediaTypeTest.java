package io.patchbay.gateway.rest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

class MediaTypeTest {
    private static final List<String> OFFERED = List.of("application/json", "application/msgpack");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "``|application/json",
                "*/*|application/json",
                "application/msgpack|application/msgpack",
                "text/html, application/*;q=0.5|application/json",
                "application/json;q=0.4, application/msgpack;q=0.9|application/msgpack",
                "text/html|``",
                "application/json;q=x|``"
            })
    void selectsTypeWithHighestQuality(String accept, String expected) {
        List<String> header = accept.isEmpty() ? List.of() : List.of(accept);

        assertThat(MediaType.negotiate(header, OFFERED).orElse("")).isEqualTo(expected);
    }
}
