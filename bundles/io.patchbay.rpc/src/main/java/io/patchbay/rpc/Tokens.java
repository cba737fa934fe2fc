package io.patchbay.rpc;

import io.patchbay.api.http.Percent;
import io.patchbay.api.session.WampFailure;
import io.patchbay.json.InvalidJson;
import io.patchbay.json.Json;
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
 * The token by which requests to a service prove who they are from: fetched when there is need of
 * it, and kept until shortly before it ends. Any thread; nothing blocks.
 */
final class Tokens {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A token that was asked for. */
    private record Fetched(CompletableFuture<String> token, long[] endNanos) {}

    private final Exchanges exchanges;
    private final Section fetch;
    private final Map<String, String> variables;
    private final String placement;
    private final String name;
    private final String format;
    private final Duration lifetime;
    private final Duration margin;
    private @Nullable Fetched current;

    /**
     * @throws IllegalArgumentException telling what is wrong and where
     */
    Tokens(Exchanges exchanges, Section auth) {
        this.exchanges = exchanges;
        this.fetch = auth.section("fetch");
        this.variables = new LinkedHashMap<>(auth.section("vars").texts());
        this.variables.putAll(auth.section("secrets").section("vars").texts());
        Section apply = auth.section("apply");
        this.placement = apply.choice("placement", "header", "header", "query_param");
        this.name = apply.text("name", "Authorization");
        this.format = apply.text("format", "Bearer {{token}}");
        this.lifetime = auth.section("cache").duration("default_ttl", Duration.ofHours(1));
        this.margin = auth.section("cache").duration("refresh_margin", Duration.ofMinutes(1));
        if (!fetch.isEmpty()) {
            request(); // what is wrong shows now
        }
    }

    /** What a request has as proof: a header, or a parameter of the query. */
    record Proof(boolean isHeader, String name, String value) {}

    CompletionStage<Proof> proof() {
        CompletionStage<String> token =
                fetch.isEmpty() ? CompletableFuture.completedStage("") : token();
        return token.thenApply(
                text ->
                        new Proof(
                                placement.equals("header"),
                                name,
                                filled(format).replace("{{token}}", text)));
    }

    private String filled(String text) {
        String filled = text;
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            filled = filled.replace("{{" + variable.getKey() + "}}", variable.getValue());
        }
        return filled;
    }

    private synchronized CompletionStage<String> token() {
        Fetched known = current;
        boolean isGood =
                known != null
                        && !known.token.isCompletedExceptionally()
                        && (!known.token.isDone()
                                || known.endNanos[0] - System.nanoTime() > margin.toNanos());
        if (isGood && known != null) {
            return known.token;
        }
        var next = new Fetched(new CompletableFuture<>(), new long[1]);
        current = next;
        exchanges
                .send(request(), PATIENCE)
                .whenComplete((response, failure) -> fetched(next, response));
        return next.token;
    }

    /** The service did not take the token: the next request gets another one. */
    synchronized void refused() {
        current = null;
    }

    private void fetched(Fetched next, @Nullable HttpResponse<byte[]> response) {
        try {
            if (response == null || response.statusCode() / 100 != 2) {
                throw new IllegalStateException(
                        response == null ? "no answer" : "status " + response.statusCode());
            }
            Object said = Json.readUntrusted(response.body());
            Object token = at(said, fetch.text("token_path", "access_token"));
            if (!(token instanceof String text)) {
                throw new IllegalStateException("there is none in the answer");
            }
            Object seconds = at(said, fetch.text("expires_in_path", "expires_in"));
            long nanos =
                    seconds instanceof Number number
                            ? Duration.ofSeconds(number.longValue()).toNanos()
                            : lifetime.toNanos();
            next.endNanos[0] = System.nanoTime() + nanos;
            next.token.complete(text);
        } catch (InvalidJson | IllegalStateException e) {
            next.token.completeExceptionally(
                    new WampFailure(
                            WampError.UNAVAILABLE,
                            Payload.of("no token for the service: " + e.getMessage())));
        }
    }

    private static @Nullable Object at(@Nullable Object value, String path) {
        Object found = value;
        for (String key : path.split("\\.")) {
            found = found instanceof Map<?, ?> map ? map.get(key) : null;
        }
        return found;
    }

    private HttpRequest request() {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(filled(fetch.needed("url"))));
        fetch.section("headers").texts().forEach((key, text) -> request.header(key, filled(text)));
        Map<String, String> user = fetch.section("basic_auth").texts();
        if (!user.isEmpty()) {
            String pair =
                    filled(user.getOrDefault("username", ""))
                            + ":"
                            + filled(user.getOrDefault("password", ""));
            byte[] bytes = pair.getBytes(StandardCharsets.UTF_8);
            request.header("authorization", "Basic " + Base64.getEncoder().encodeToString(bytes));
        }
        var body = new LinkedHashMap<String, String>();
        fetch.section("body").texts().forEach((key, text) -> body.put(key, filled(text)));
        String method = fetch.choice("method", "post", "get", "post", "put");
        HttpRequest.BodyPublisher content =
                switch (fetch.choice("body_encoding", "form", "form", "json", "none")) {
                    case "form" -> {
                        request.header("content-type", "application/x-www-form-urlencoded");
                        yield HttpRequest.BodyPublishers.ofString(form(body));
                    }
                    case "json" -> {
                        request.header("content-type", "application/json");
                        yield HttpRequest.BodyPublishers.ofByteArray(Json.write(body));
                    }
                    default -> HttpRequest.BodyPublishers.noBody();
                };
        return request.method(method.toUpperCase(Locale.ROOT), content).build();
    }

    private static String form(Map<String, String> fields) {
        return fields.entrySet().stream()
                .map(
                        field ->
                                Percent.encode(field.getKey())
                                        + "="
                                        + Percent.encode(field.getValue()))
                .collect(Collectors.joining("&"));
    }
}
