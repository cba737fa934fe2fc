package io.patchbay.gateway.outbound;

import io.patchbay.api.session.WampException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.http.BoundedHttpClient;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Fetches a service's access token on demand and caches it until shortly before it expires.
 * Thread-safe and non-blocking.
 */
final class AccessTokenProvider {
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    /** A pending or fetched token and its expiry time. */
    private record CachedToken(CompletableFuture<String> token, long[] expiryNanos) {}

    private final BoundedHttpClient client;
    private final ServiceSpecReader fetchConfig;
    private final Map<String, String> variables;
    private final String placement;
    private final String name;
    private final String format;
    private final Duration defaultTtl;
    private final Duration refreshMargin;
    private @Nullable CachedToken current;

    /**
     * Reads the authentication settings.
     *
     * @throws IllegalArgumentException if a setting is invalid
     */
    AccessTokenProvider(BoundedHttpClient client, ServiceSpecReader auth) {
        this.client = client;
        this.fetchConfig = auth.getSection("fetch");
        this.variables = new LinkedHashMap<>(auth.getSection("vars").getStringMap());
        this.variables.putAll(auth.getSection("secrets").getSection("vars").getStringMap());
        ServiceSpecReader apply = auth.getSection("apply");
        this.placement = apply.getChoice("placement", "header", "header", "query_param");
        this.name = apply.getString("name", "Authorization");
        this.format = apply.getString("format", "Bearer {{token}}");
        this.defaultTtl = auth.getSection("cache").getDuration("default_ttl", Duration.ofHours(1));
        this.refreshMargin =
                auth.getSection("cache").getDuration("refresh_margin", Duration.ofMinutes(1));
        if (!fetchConfig.isEmpty()) {
            buildTokenRequest(); // validate the settings early
        }
    }

    /** A credential sent as a header or query parameter. */
    record RequestCredential(boolean isHeader, String name, String value) {}

    CompletionStage<RequestCredential> credential() {
        CompletionStage<String> token =
                fetchConfig.isEmpty() ? CompletableFuture.completedStage("") : token();
        return token.thenApply(
                text ->
                        new RequestCredential(
                                placement.equals("header"),
                                name,
                                expandVariables(format).replace("{{token}}", text)));
    }

    private String expandVariables(String text) {
        String expanded = text;
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            expanded = expanded.replace("{{" + variable.getKey() + "}}", variable.getValue());
        }
        return expanded;
    }

    private synchronized CompletionStage<String> token() {
        CachedToken cached = current;
        boolean isUsable =
                cached != null
                        && !cached.token.isCompletedExceptionally()
                        && (!cached.token.isDone()
                                || cached.expiryNanos[0] - System.nanoTime()
                                        > refreshMargin.toNanos());
        if (isUsable && cached != null) {
            return cached.token;
        }
        var next = new CachedToken(new CompletableFuture<>(), new long[1]);
        current = next;
        client.send(buildTokenRequest(), FETCH_TIMEOUT, MAX_RESPONSE_BYTES)
                .whenComplete((response, failure) -> handleTokenResponse(next, response));
        return next.token;
    }

    /** Discards the cached token after the service has rejected it. */
    synchronized void invalidate() {
        current = null;
    }

    private void handleTokenResponse(CachedToken next, @Nullable HttpResponse<byte[]> response) {
        try {
            if (response == null || response.statusCode() / 100 != 2) {
                throw new IllegalStateException(
                        response == null
                                ? "no response from the token endpoint"
                                : "the token endpoint returned HTTP status "
                                        + response.statusCode());
            }
            Object json = Json.readUntrusted(response.body());
            Object token = valueAtPath(json, fetchConfig.getString("token_path", "access_token"));
            if (!(token instanceof String text)) {
                throw new IllegalStateException("the response does not contain a token");
            }
            Object seconds =
                    valueAtPath(json, fetchConfig.getString("expires_in_path", "expires_in"));
            long nanos =
                    seconds instanceof Number number
                            ? Duration.ofSeconds(number.longValue()).toNanos()
                            : defaultTtl.toNanos();
            next.expiryNanos[0] = System.nanoTime() + nanos;
            next.token.complete(text);
        } catch (InvalidJsonException | IllegalStateException e) {
            next.token.completeExceptionally(
                    new WampException(
                            WampError.UNAVAILABLE,
                            Payload.of(
                                    "failed to obtain an access token for the service: "
                                            + e.getMessage())));
        }
    }

    private static @Nullable Object valueAtPath(@Nullable Object value, String path) {
        Object found = value;
        for (String key : path.split("\\.")) {
            found = found instanceof Map<?, ?> map ? map.get(key) : null;
        }
        return found;
    }

    private HttpRequest buildTokenRequest() {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(
                        URI.create(expandVariables(fetchConfig.requireString("url"))));
        fetchConfig
                .getSection("headers")
                .getStringMap()
                .forEach((key, text) -> request.header(key, expandVariables(text)));
        Map<String, String> basicAuth = fetchConfig.getSection("basic_auth").getStringMap();
        if (!basicAuth.isEmpty()) {
            String pair =
                    expandVariables(basicAuth.getOrDefault("username", ""))
                            + ":"
                            + expandVariables(basicAuth.getOrDefault("password", ""));
            byte[] bytes = pair.getBytes(StandardCharsets.UTF_8);
            request.header("authorization", "Basic " + Base64.getEncoder().encodeToString(bytes));
        }
        var body = new LinkedHashMap<String, String>();
        fetchConfig
                .getSection("body")
                .getStringMap()
                .forEach((key, text) -> body.put(key, expandVariables(text)));
        String method = fetchConfig.getChoice("method", "post", "get", "post", "put");
        HttpRequest.BodyPublisher content =
                switch (fetchConfig.getChoice("body_encoding", "form", "form", "json", "none")) {
                    case "form" -> {
                        request.header("content-type", "application/x-www-form-urlencoded");
                        yield HttpRequest.BodyPublishers.ofString(encodeForm(body));
                    }
                    case "json" -> {
                        request.header("content-type", "application/json");
                        yield HttpRequest.BodyPublishers.ofByteArray(Json.write(body));
                    }
                    default -> HttpRequest.BodyPublishers.noBody();
                };
        return request.method(method.toUpperCase(Locale.ROOT), content).build();
    }

    private static String encodeForm(Map<String, String> fields) {
        return fields.entrySet().stream()
                .map(
                        field ->
                                PercentEncoding.encode(field.getKey())
                                        + "="
                                        + PercentEncoding.encode(field.getValue()))
                .collect(Collectors.joining("&"));
    }
}
