package io.patchbay.login.oidc;

import io.patchbay.json.InvalidJson;
import io.patchbay.json.Json;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Speaks to providers. Any thread; nothing blocks. */
final class Web implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final HttpClient client = HttpClient.newBuilder().connectTimeout(PATIENCE).build();

    /** What a provider says of itself, OpenID Connect Discovery section 4. */
    CompletionStage<Map<String, Object>> metadata(Provider provider) {
        String issuer = provider.issuer().toString();
        String base = issuer.endsWith("/") ? issuer.substring(0, issuer.length() - 1) : issuer;
        return get(URI.create(base + "/.well-known/openid-configuration"), "")
                .thenApply(
                        said -> {
                            if (!issuer.equals(said.get("issuer"))) {
                                throw new LoginFailure(
                                        502, "The provider says that it is another one");
                            }
                            return said;
                        });
    }

    /** A document; the token, if any, says for whom. */
    CompletionStage<Map<String, Object>> get(URI uri, String token) {
        HttpRequest.Builder request = request(uri);
        if (!token.isEmpty()) {
            request.header("authorization", "Bearer " + token);
        }
        return send(request.build());
    }

    /** Sends a form as the client that the router is to the provider. */
    CompletionStage<Map<String, Object>> post(
            URI uri, Provider provider, Map<String, String> fields) {
        var form = new LinkedHashMap<>(fields);
        HttpRequest.Builder request = request(uri);
        if (provider.clientSecret().isEmpty()) {
            form.put("client_id", provider.clientId());
        } else {
            String pair = encoded(provider.clientId()) + ":" + encoded(provider.clientSecret());
            byte[] bytes = pair.getBytes(StandardCharsets.UTF_8);
            request.header("authorization", "Basic " + Base64.getEncoder().encodeToString(bytes));
        }
        return send(
                request.header("content-type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(form(form)))
                        .build());
    }

    private static HttpRequest.Builder request(URI uri) {
        return HttpRequest.newBuilder(uri).timeout(PATIENCE).header("accept", "application/json");
    }

    private CompletionStage<Map<String, Object>> send(HttpRequest request) {
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray())
                .thenApply(Web::read);
    }

    private static Map<String, Object> read(HttpResponse<byte[]> response) {
        try {
            if (response.statusCode() == 200
                    && Json.readUntrusted(response.body()) instanceof Map<?, ?> map) {
                var object = new LinkedHashMap<String, Object>();
                map.forEach((key, value) -> object.put(String.valueOf(key), value));
                return object;
            }
        } catch (InvalidJson e) {
            throw new LoginFailure(502, "The provider says something odd", e);
        }
        throw new LoginFailure(
                response.statusCode() == 400 ? 403 : 502,
                "The provider refuses, with status " + response.statusCode());
    }

    static String form(Map<String, String> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + encoded(field.getValue()))
                .collect(Collectors.joining("&"));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
