package io.patchbay.gateway.outbound;

import io.patchbay.api.session.WampException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.http.BoundedHttpClient;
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
import java.util.concurrent.TimeUnit;

/**
 * Fetches a service's access token on demand and caches it until shortly before it expires.
 * Thread-safe and non-blocking.
 */
final class AccessTokenProvider {
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    /** A fetched token and its expiry time. */
    private record Token(String value, long expiryNanos) {}

    private final BoundedHttpClient client;
    private final ServiceSpec.Auth auth;
    private final SecretReferences secrets;
    private final Map<String, String> variables = new LinkedHashMap<>();
    private @Nullable CompletableFuture<Token> current;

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
        ServiceSpec.Apply apply = auth.apply();
        boolean isHeader = apply.placement() == ServiceSpec.Placement.HEADER;
        String format = expandVariables(apply.format());
        CompletionStage<String> token =
                auth.fetch().map(this::token).orElse(CompletableFuture.completedStage(""));
        return token.thenApply(
                text ->
                        new RequestCredential(
                                isHeader, apply.name(), format.replace("{{token}}", text)));
    }

    private String resolve(String key, @Nullable String text) {
        String error = "the secret referenced by '" + key + "' was not found";
        return secrets.resolve(String.valueOf(text))
                .orElseThrow(() -> new IllegalArgumentException(error));
    }

    private String expandVariables(String text) {
        String expanded = text;
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            expanded = expanded.replace("{{" + variable.getKey() + "}}", variable.getValue());
        }
        return expanded;
    }

    private synchronized CompletionStage<String> token(ServiceSpec.Fetch fetch) {
        if (current == null || (current.isDone() && needsRefresh(current))) {
            current =
                    client.send(buildTokenRequest(fetch), FETCH_TIMEOUT, MAX_RESPONSE_BYTES)
                            .handle((response, failure) -> parseToken(fetch, response));
        }
        // Canceling the stage of one call must not abort the token request that calls share.
        return current.minimalCompletionStage().thenApply(Token::value);
    }

    private boolean needsRefresh(CompletableFuture<Token> fetched) {
        long marginNanos = auth.cache().refreshMargin().toNanos();
        return fetched.isCompletedExceptionally()
                || fetched.join().expiryNanos - System.nanoTime() <= marginNanos;
    }

    /** Discards the cached token after the service has rejected it. */
    synchronized void invalidate() {
        current = null;
    }

    private Token parseToken(ServiceSpec.Fetch fetch, @Nullable HttpResponse<byte[]> response) {
        if (response == null) {
            throw unavailable("no response from the token endpoint");
        }
        if (response.statusCode() / 100 != 2) {
            throw unavailable("the token endpoint returned HTTP status " + response.statusCode());
        }
        try {
            Object json = Json.readUntrusted(response.body());
            if (!(valueAtPath(json, fetch.tokenPath()) instanceof String token)) {
                throw unavailable("the response does not contain a token");
            }
            Duration ttl =
                    valueAtPath(json, fetch.expiresInPath()) instanceof Number seconds
                            ? Duration.ofSeconds(seconds.longValue())
                            : auth.cache().defaultTtl();
            return new Token(token, System.nanoTime() + TimeUnit.NANOSECONDS.convert(ttl));
        } catch (InvalidJsonException e) {
            throw unavailable(String.valueOf(e.getMessage()));
        }
    }

    private static WampException unavailable(String reason) {
        String message = "failed to obtain an access token for the service: " + reason;
        return new WampException(WampError.UNAVAILABLE, Payload.of(message));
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
            String pair = resolve("basic_auth", basic.username() + ":" + basic.password());
            byte[] bytes = expandVariables(pair).getBytes(StandardCharsets.UTF_8);
            request.header("authorization", "Basic " + Base64.getEncoder().encodeToString(bytes));
        }
        var body = new LinkedHashMap<String, String>();
        fetch.body().forEach((key, text) -> body.put(key, expandVariables(resolve(key, text))));
        HttpRequest.BodyPublisher content =
                switch (fetch.bodyEncoding()) {
                    case FORM -> {
                        request.header("content-type", "application/x-www-form-urlencoded");
                        yield HttpRequest.BodyPublishers.ofString(FormEncoding.encode(body));
                    }
                    case JSON -> {
                        request.header("content-type", "application/json");
                        yield HttpRequest.BodyPublishers.ofByteArray(Json.write(body));
                    }
                    case NONE -> HttpRequest.BodyPublishers.noBody();
                };
        return request.method(fetch.method().name(), content).build();
    }
}
