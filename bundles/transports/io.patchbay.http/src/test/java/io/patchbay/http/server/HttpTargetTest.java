package io.patchbay.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Tests the target, cookies and query parameters passed to a route. */
class HttpTargetTest {
    private final ListenerFixture fixture = new ListenerFixture("allowed.hosts", "example.com");
    private final CompletableFuture<HttpRequest> received = new CompletableFuture<>();

    @AfterEach
    void close() {
        fixture.close();
    }

    private HttpRequest send(String request) throws IOException {
        fixture.mount(
                "/*",
                incoming -> {
                    received.complete(incoming);
                    return CompletableFuture.completedStage(HttpResponse.of(204));
                });
        assertThat(fixture.exchange(request)).startsWith("HTTP/1.1 204 ");
        return received.join();
    }

    @ParameterizedTest
    @CsvSource({
        "Example.COM, /a%2Fb?c=%20&d, http://example.com/a%2Fb?c=%20&d",
        "example.com:80, /, http://example.com/",
        "example.com:8080, /?, http://example.com:8080/?",
        "[::1]:99, /, http://[::1]:99/",
        "ignored, http://other:81/x, http://other:81/x",
        "ignored, http://other?q, http://other/?q",
    })
    void reconstructsTargetUriWithRawPathAndQuery(String host, String line, String target)
            throws IOException {
        HttpRequest request =
                send(
                        "GET "
                                + line
                                + " HTTP/1.1\r\nconnection: close\r\nhost: "
                                + host
                                + "\r\n\r\n");

        assertThat(request.target()).hasToString(target);
        assertThat(request.target().port()).isPositive();
    }

    @Test
    void parsesCookiesByName() throws IOException {
        HttpRequest request =
                send("GET / HTTP/1.0\r\ncookie: a=1; b=\"2\"; a=3\r\ncookie: c=x=y;d;=e\r\n\r\n");

        assertThat(request.cookies())
                .containsOnlyKeys("a", "b", "c")
                .containsEntry("a", "1")
                .containsEntry("b", "2")
                .containsEntry("c", "x=y");
    }

    @Test
    void preservesSemicolonsAndEncodedSeparatorsInQuery() throws IOException {
        HttpRequest request = send("GET /?a=1;b=2&c=%26+%2B HTTP/1.0\r\n\r\n");

        assertThat(request.query()).containsOnlyKeys("a", "c").hasToString("{a=[1;b=2], c=[& +]}");
    }
}
