package io.patchbay.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;
import java.util.Map;

class IssuerMetadataTest {
    private static URI endpoint(String issuer, boolean allowHttp, String url) {
        return new IssuerMetadata(
                        issuer, allowHttp, Map.of("issuer", issuer, "token_endpoint", url))
                .endpoint("token_endpoint");
    }

    @ParameterizedTest
    @CsvSource({
        "https://id.example, false, https://other.example/token",
        "http://localhost, false, http://[::1]/token",
        "http://id.example, true, http://id.example/token"
    })
    void acceptsEndpointAsSecureAsTheIssuer(String issuer, boolean allowHttp, String url) {
        assertThat(endpoint(issuer, allowHttp, url)).hasToString(url);
    }

    @ParameterizedTest
    @CsvSource({
        "https://id.example, true, http://id.example/token",
        "https://id.example, false, http://127.0.0.1/token",
        "https://id.example, false, https:token",
        "http://localhost, false, http://id.example/token",
        "http://id.example, true, file:///etc/passwd"
    })
    void rejectsInsecureOrMalformedEndpoint(String issuer, boolean allowHttp, String url) {
        assertThatThrownBy(() -> endpoint(issuer, allowHttp, url))
                .isInstanceOf(IssuerException.class);
    }
}
