package io.patchbay.gateway.outbound;

import io.patchbay.api.session.WampException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.http.BoundedHttpClient;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.support.secret.SecretReferences;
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
    private final ServiceSpec.Auth auth;
    private final SecretReferences secrets;
    private final Map<String, String> variables = new LinkedHashMap<>();
    private @Nullable CachedToken current;

    /**
     * Resolves the variables and validates the token request.
     *
     * @throws IllegalArgumentException if a secret is missing or the request is invalid
     */
    AccessTokenProvider(BoundedHttpClient client, ServiceSpec.Auth auth, SecretReferences secrets) {
        this.client = client;
        this.auth = auth;
        this.secrets = secrets;
        auth.vars().forEach((key, text) -> variables.put(key, resolve(key, text)));
        auth.secrets().vars().forEach((key, text) -> variables.put(key, resolve(key, text)));
        auth.fetch().ifPresent(this::buildTokenRequest);
    }

    /** A credential sent as a header or query parameter. */
    record RequestCredential(boolean isHeader, String name, String value) {
        static final RequestCredential NONE = new RequestCredential(false, "", "");
    }

    CompletionStage<RequestCredential> credential() {
        CompletionStage<String> token =
                auth.fetch().map(this::token).orElse(CompletableFuture.completedStage(""));
        return token.thenApply(
                text ->
                        new RequestCredential(
                                auth.apply().placement() == ServiceSpec.Placement.HEADER,
                                auth.apply().name(),
                                expandVariables(auth.apply().format()).replace("{{token}}", text)));
    }

    private String resolve(String key, @Nullable String text) {
        return secrets.resolve(String.valueOf(text))
                .orElseThrow(
                        () ->
                                new IllegalArgumentException(
                                        "the secret referenced by '" + key + "' was not found"));
    }

    private String expandVariables(String text) {
        String expanded = text;
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            expanded = expanded.replace("{{" + variable.getKey() + "}}", variable.getValue());
        }
        return expanded;
    }

    private synchronized CompletionStage<String> token(ServiceSpec.Fetch fetch) {
        CachedToken cached = current;
        boolean isUsable =
                cached != null
                        && !cached.token.isCompletedExceptionally()
                        && (!cached.token.isDone()
                                || cached.expiryNanos[0] - System.nanoTime()
                                        > auth.cache().refreshMargin().toNanos());
        if (isUsable && cached != null) {
            return cached.token;
        }
        var next = new CachedToken(new CompletableFuture<>(), new long[1]);
        current = next;
        client.send(buildTokenRequest(fetch), FETCH_TIMEOUT, MAX_RESPONSE_BYTES)
                .whenComplete((response, failure) -> handleTokenResponse(fetch, next, response));
        return next.token;
    }

    /** Discards the cached token after the service has rejected it. */
    synchronized void invalidate() {
        current = null;
    }

    private void handleTokenResponse(
            ServiceSpec.Fetch fetch, CachedToken next, @Nullable HttpResponse<byte[]> response) {
        try {
            if (response == null || response.statusCode() / 100 != 2) {
                throw new IllegalStateException(
                        response == null
                                ? "no response from the token endpoint"
                                : "the token endpoint returned HTTP status "
                                        + response.statusCode());
            }
            Object json = Json.readUntrusted(response.body());
            Object token = valueAtPath(json, fetch.tokenPath());
            if (!(token instanceof String text)) {
                throw new IllegalStateException("the response does not contain a token");
            }
            Object seconds = valueAtPath(json, fetch.expiresInPath());
            long nanos =
                    seconds instanceof Number number
                            ? Duration.ofSeconds(number.longValue()).toNanos()
                            : auth.cache().defaultTtl().toNanos();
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

    private HttpRequest buildTokenRequest(ServiceSpec.Fetch fetch) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(expandVariables(fetch.url().strip())));
        fetch.headers()
                .forEach((key, text) -> request.header(key, expandVariables(resolve(key, text))));
        if (fetch.basicAuth().isPresent()) {
            ServiceSpec.BasicAuth basic = fetch.basicAuth().get();
            String pair =
                    expandVariables(
                            resolve("basic_auth", basic.username() + ":" + basic.password()));
            byte[] bytes = pair.getBytes(StandardCharsets.UTF_8);
            request.header("authorization", "Basic " + Base64.getEncoder().encodeToString(bytes));
        }
        var body = new LinkedHashMap<String, String>();
        fetch.body().forEach((key, text) -> body.put(key, expandVariables(resolve(key, text))));
        HttpRequest.BodyPublisher content =
                switch (fetch.bodyEncoding()) {
                    case FORM -> {
                        request.header("content-type", "application/x-www-form-urlencoded");
                        yield HttpRequest.BodyPublishers.ofString(encodeForm(body));
                    }
                    case JSON -> {
                        request.header("content-type", "application/json");
                        yield HttpRequest.BodyPublishers.ofByteArray(Json.write(body));
                    }
                    case NONE -> HttpRequest.BodyPublishers.noBody();
                };
        return request.method(fetch.method().name(), content).build();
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
