package io.patchbay.gateway.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.json.JsonValues;
import io.patchbay.support.http.HeaderBuilder;
import io.patchbay.support.http.TokenCache;
import io.patchbay.support.http.UrlBuilder;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;

/**
 * Produces the credential that Bondy's {@code auth} settings describe: a fixed key, or a token from
 * an endpoint with any request format. Thread-safe and non-blocking.
 */
final class ServiceAuthenticator implements AutoCloseable {
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final ServiceSpec.Auth auth;
    private final OutboundClient client;
    private final Optional<TokenCache> tokens;

    /** The value of a header or query parameter, and the token that it contains. */
    record Credential(ServiceSpec.Apply apply, String value, String token) {}

    ServiceAuthenticator(
            Outbound outbound, String name, ServiceSpec.Auth auth, ConnectionSettings service) {
        this.auth = auth;
        // The service's own headers are not meant for the token endpoint.
        var settings =
                new ConnectionSettings(
                        service.caFile(),
                        service.certificateFile(),
                        service.keyFile(),
                        Map.of(),
                        ConnectionSettings.DEFAULTS.oauth(),
                        service.proxy(),
                        service.connectTimeout(),
                        service.timeout());
        client = outbound.open(name, settings);
        tokens =
                auth.fetch()
                        .map(it -> new TokenCache(() -> fetch(it), auth.cache().refreshMargin()));
        texts(auth).forEach(client::secret); // reports a missing secret before the first call
    }

    /**
     * Checks the secrets and the token request. Blocks on file I/O.
     *
     * @throws IllegalArgumentException if a secret is missing or the request is invalid
     */
    static void validate(ServiceSpec.Auth auth, Outbound outbound) {
        var resolved = new HashMap<String, String>();
        for (String text : texts(auth)) {
            resolved.put(
                    text,
                    outbound.resolveSecrets(text)
                            .orElseThrow(
                                    () -> new IllegalArgumentException("a secret was not found")));
        }
        auth.fetch().ifPresent(fetch -> tokenRequest(fetch, expander(auth, resolved)));
    }

    /** Returns the settings that may contain secret references and variables. */
    private static List<String> texts(ServiceSpec.Auth auth) {
        var texts = new ArrayList<>(auth.variables().values());
        texts.add(auth.apply().format());
        auth.fetch()
                .ifPresent(
                        fetch -> {
                            texts.add(fetch.url());
                            texts.addAll(fetch.headers().values());
                            texts.addAll(fetch.body().values());
                            fetch.basicAuth().ifPresent(basic -> texts.add(basic.pair()));
                        });
        return texts.stream().map(String::valueOf).toList();
    }

    /** Returns a function that replaces the secret references and variables in a setting. */
    private static UnaryOperator<String> expander(
            ServiceSpec.Auth auth, Map<String, String> resolved) {
        UnaryOperator<String> secrets =
                text -> Objects.requireNonNull(resolved.get(String.valueOf(text)));
        return text -> {
            String expanded = secrets.apply(text);
            for (Map.Entry<String, String> variable : auth.variables().entrySet()) {
                String value = secrets.apply(variable.getValue());
                expanded = expanded.replace("{{" + variable.getKey() + "}}", value);
            }
            return expanded;
        };
    }

    private CompletableFuture<UnaryOperator<String>> currentExpander() {
        var resolved = new HashMap<String, String>();
        CompletableFuture<?> all = CompletableFuture.completedFuture(resolved);
        for (String text : texts(auth)) {
            all = all.thenAcceptBoth(client.secret(text), (done, it) -> resolved.put(text, it));
        }
        return all.thenApply(done -> expander(auth, resolved));
    }

    /** Returns the current credential, or fails with an {@link OutboundException}. */
    CompletableFuture<Credential> credential() {
        return currentExpander()
                .thenApply(expand -> expand.apply(auth.apply().format()))
                .thenCombine(
                        tokens.map(TokenCache::get).orElse(CompletableFuture.completedFuture("")),
                        (format, token) ->
                                new Credential(
                                        auth.apply(), format.replace("{{token}}", token), token));
    }

    /** Discards a credential that the service has rejected. See {@link TokenCache#invalidate}. */
    boolean invalidate(Credential rejected, boolean isLastAttempt) {
        return tokens.isPresent() && tokens.get().invalidate(rejected.token, isLastAttempt);
    }

    private CompletableFuture<TokenCache.Token> fetch(ServiceSpec.Fetch fetch) {
        return currentExpander()
                .thenCompose(expand -> client.send(tokenRequest(fetch, expand), MAX_RESPONSE_BYTES))
                .handle(
                        (response, failure) -> {
                            if (failure != null) {
                                throw unavailable(OutboundException.of(failure).getMessage());
                            }
                            return parseToken(fetch, response);
                        });
    }

    private static ClientRequest tokenRequest(
            ServiceSpec.Fetch fetch, UnaryOperator<String> expand) {
        var headers = new HeaderBuilder();
        var fields = new LinkedHashMap<String, String>();
        fetch.body().forEach((name, text) -> fields.put(name, expand.apply(text)));
        byte[] body = {};
        if (fetch.bodyEncoding() != ServiceSpec.BodyEncoding.NONE) {
            boolean isForm = fetch.bodyEncoding() == ServiceSpec.BodyEncoding.FORM;
            String type = isForm ? ContentType.FORM : ContentType.JSON;
            headers.set(ContentType.HEADER, type);
            body = new ContentType(type, "").encode(fields);
        }
        fetch.headers().forEach((name, text) -> headers.set(name, expand.apply(text)));
        if (fetch.basicAuth().isPresent()) {
            byte[] pair = expand.apply(fetch.basicAuth().get().pair()).getBytes(UTF_8);
            headers.set("authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
        }
        return ClientRequest.of(
                fetch.method().name(),
                UrlBuilder.of(expand.apply(fetch.url()).strip()).build(),
                headers.build(),
                body);
    }

    private TokenCache.Token parseToken(ServiceSpec.Fetch fetch, HttpResponse response) {
        if (response.status() / 100 != 2) {
            throw unavailable("the token endpoint returned HTTP status " + response.status());
        }
        Object json;
        try {
            json = Json.readSmall(response.body());
        } catch (InvalidJsonException e) {
            throw unavailable("the response is not JSON");
        }
        if (!(JsonValues.get(json, fetch.tokenPath()) instanceof String token)) {
            throw unavailable("the response does not contain a token");
        }
        Duration lifetime =
                JsonValues.get(json, fetch.expiresInPath()) instanceof Number seconds
                        ? Duration.ofSeconds(seconds.longValue())
                        : auth.cache().defaultTtl();
        return new TokenCache.Token(token, lifetime);
    }

    private static CompletionException unavailable(String reason) {
        return new CompletionException(
                new OutboundException(
                        OutboundException.Reason.CREDENTIALS,
                        "failed to obtain an access token: " + reason));
    }

    @Override
    public void close() {
        client.close();
    }
}
