package io.patchbay.identity.oidcclient;

import io.patchbay.json.InvalidJsonException;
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

/** An HTTP client for identity providers. Thread-safe and non-blocking. */
final class OidcClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final HttpClient client = HttpClient.newBuilder().connectTimeout(TIMEOUT).build();

    /** Fetches the provider's metadata (OpenID Connect Discovery, section 4). */
    CompletionStage<Map<String, Object>> metadata(OidcProvider provider) {
        String issuer = provider.issuer().toString();
        String base = issuer.endsWith("/") ? issuer.substring(0, issuer.length() - 1) : issuer;
        return get(URI.create(base + "/.well-known/openid-configuration"), "")
                .thenApply(
                        metadata -> {
                            if (!issuer.equals(metadata.get("issuer"))) {
                                throw new OidcLoginException(
                                        502,
                                        "The issuer in the provider metadata"
                                                + " does not match the configured issuer");
                            }
                            return metadata;
                        });
    }

    /** Fetches a JSON object, sending the token as a bearer token unless it is empty. */
    CompletionStage<Map<String, Object>> get(URI uri, String token) {
        HttpRequest.Builder request = request(uri);
        if (!token.isEmpty()) {
            request.header("authorization", "Bearer " + token);
        }
        return send(request.build());
    }

    /** Posts a form with the router's client credentials for the provider. */
    CompletionStage<Map<String, Object>> post(
            URI uri, OidcProvider provider, Map<String, String> fields) {
        var form = new LinkedHashMap<>(fields);
        HttpRequest.Builder request = request(uri);
        if (provider.clientSecret().isEmpty()) {
            form.put("client_id", provider.clientId());
        } else {
            String credentials =
                    urlEncode(provider.clientId()) + ":" + urlEncode(provider.clientSecret());
            byte[] bytes = credentials.getBytes(StandardCharsets.UTF_8);
            request.header("authorization", "Basic " + Base64.getEncoder().encodeToString(bytes));
        }
        return send(
                request.header("content-type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(encodeForm(form)))
                        .build());
    }

    private static HttpRequest.Builder request(URI uri) {
        return HttpRequest.newBuilder(uri).timeout(TIMEOUT).header("accept", "application/json");
    }

    private CompletionStage<Map<String, Object>> send(HttpRequest request) {
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray())
                .thenApply(OidcClient::parseResponse);
    }

    private static Map<String, Object> parseResponse(HttpResponse<byte[]> response) {
        try {
            if (response.statusCode() == 200
                    && Json.readUntrusted(response.body()) instanceof Map<?, ?> map) {
                var object = new LinkedHashMap<String, Object>();
                map.forEach((key, value) -> object.put(String.valueOf(key), value));
                return object;
            }
        } catch (InvalidJsonException e) {
            throw new OidcLoginException(502, "The identity provider returned invalid JSON", e);
        }
        throw new OidcLoginException(
                response.statusCode() == 400 ? 403 : 502,
                "The identity provider returned an unexpected response with status "
                        + response.statusCode());
    }

    static String encodeForm(Map<String, String> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + urlEncode(field.getValue()))
                .collect(Collectors.joining("&"));
    }

    private static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
