package io.patchbay.gateway.rest.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.testkit.TestClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.Map;

class ResponseCacheTest {
    private static final Duration MAX_AGE = Duration.ofSeconds(60);

    private long now;
    private final ResponseCache cache = new ResponseCache(MAX_AGE, true, () -> now);
    private final HttpRequest request =
            new HttpRequest("GET", "/x", Map.of(), Map.of(), new byte[0], TestClient.local());

    @Test
    void servesResponseUntilMaxAge() {
        HttpResponse response = cache.put(request, HttpResponse.of(200));

        now += MAX_AGE.toNanos() - 1;
        assertThat(cache.get(request)).isSameAs(response);
        now++;
        assertThat(cache.get(request)).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "set-cookie, id=1",
        "Set-Cookie, id=1",
        "cache-control, Private",
        "cache-control, no-store"
    })
    void doesNotSharePrivateResponse(String header, String value) {
        HttpResponse response = cache.put(request, HttpResponse.of(200).withHeader(header, value));

        assertThat(cache.get(request)).isNull();
        assertThat(response.headers().get("cache-control")).endsWith("private, max-age=60");
    }
}
