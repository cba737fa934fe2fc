package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.function.Consumer;

/** An HTTP client for a router's admin API. */
final class AdminClient {
    static final String PASSWORD = "correct horse";

    /** The administrator's credentials if {@code PATCHBAY_ADMIN_PASSWORD} is {@link #PASSWORD}. */
    static final String ADMIN = "admin:" + PASSWORD;

    private final HttpClient http;
    private final String baseUrl;
    private volatile Consumer<HttpResponse<String>> observer = response -> {};

    AdminClient(HttpClient http, String baseUrl) {
        this.http = http;
        this.baseUrl = baseUrl;
    }

    /** Passes every later response to an observer. */
    void observe(Consumer<HttpResponse<String>> newObserver) {
        observer = newObserver;
    }

    static AdminClient of(RouterProcess router) {
        return new AdminClient(
                HttpClient.newHttpClient(), "http://127.0.0.1:" + router.port("http-admin"));
    }

    /**
     * Sends a request.
     *
     * @param credentials {@code username:password}, a ticket, or an empty string for none
     * @param body the bytes of a jar, the value to send as JSON, or {@code null} for none
     * @param headers alternating names and values of further headers
     */
    HttpResponse<String> send(
            String method, String path, String credentials, Object body, String... headers)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(baseUrl + path));
        if (headers.length > 0) {
            request.headers(headers);
        }
        if (credentials.contains(":")) {
            byte[] pair = credentials.getBytes(StandardCharsets.UTF_8);
            request.header("authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
        } else if (!credentials.isEmpty()) {
            request.header("authorization", "Bearer " + credentials);
        }
        if (body == null) {
            request.method(method, BodyPublishers.noBody());
        } else if (body instanceof byte[] jar) {
            request.header("content-type", "application/java-archive");
            request.method(method, BodyPublishers.ofByteArray(jar));
        } else {
            request.header("content-type", "application/json");
            request.method(method, BodyPublishers.ofByteArray(Json.write(body)));
        }
        HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
        observer.accept(response);
        return response;
    }

    HttpResponse<String> send(String method, String path) throws Exception {
        return send(method, path, ADMIN, null);
    }

    /**
     * Sends a request as the administrator, asserts success and returns the parsed response body.
     */
    Object sendOk(String method, String path) throws Exception {
        return sendOk(method, path, null);
    }

    /**
     * Sends a request with a body as the administrator, asserts success and returns the parsed
     * response body.
     */
    Object sendOk(String method, String path, Object body) throws Exception {
        HttpResponse<String> response = send(method, path, ADMIN, body);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 204);
        return parseBody(response);
    }

    /** Asserts the status and returns the parsed JSON body. */
    static Object expect(int status, HttpResponse<String> response) {
        assertThat(response.statusCode())
                .as("%s: %s", response.request().uri(), response.body())
                .isEqualTo(status);
        return parseBody(response);
    }

    static Map<?, ?> expectObject(int status, HttpResponse<String> response) {
        return (Map<?, ?>) expect(status, response);
    }

    private static Object parseBody(HttpResponse<String> response) {
        assertThat(response.body()).doesNotContain(PASSWORD, "stored_key", "PRIVATE KEY");
        try {
            return response.body().isEmpty()
                    ? null
                    : Json.read(response.body().getBytes(StandardCharsets.UTF_8));
        } catch (InvalidJsonException e) {
            throw new AssertionError(response.body(), e);
        }
    }
}
