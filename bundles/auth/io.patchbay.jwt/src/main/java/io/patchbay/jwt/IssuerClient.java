package io.patchbay.jwt;

import com.nimbusds.jose.jwk.JWKSet;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.session.WampException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.json.JsonValues;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URI;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The connection to a token issuer, which caches its metadata and keys. Thread-safe. The public
 * methods block while they wait for the issuer, and throw {@link IssuerException}.
 */
public final class IssuerClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerClient.class);
    private static final int MAX_RESPONSE_BYTES = 256 << 10;
    private static final Map<String, List<String>> ACCEPT_JSON =
            Map.of("accept", List.of("application/json, */*;q=0.1"));

    /** Short, because no login is possible until the first fetch succeeds. */
    private static final Duration METADATA_RATE_LIMIT_INTERVAL = Duration.ofSeconds(1);

    /**
     * The settings of an issuer.
     *
     * @param issuer the value of the {@code iss} claim; must be an http or https URL for discovery
     * @param jwksUrl the JWKS URL; empty to use discovery
     * @param allowHttp whether an http issuer may name http endpoints on non-loopback hosts
     * @param cacheTtl the time to live of the metadata and the keys
     * @param outageTolerance how long they are used beyond that while they cannot be fetched
     * @param rateLimitInterval the interval in which keys are fetched at most twice; less than
     *     {@code cacheTtl}
     */
    public record Options(
            String issuer,
            String jwksUrl,
            boolean allowHttp,
            Duration cacheTtl,
            Duration outageTolerance,
            Duration rateLimitInterval) {}

    private final OutboundClient http;
    private final Options options;
    private final ProblemReporter problems = new ProblemReporter();
    private final CachedDocument<IssuerMetadata> metadata;
    private final CachedDocument<JWKSet> keys;

    /** Creates a client that owns the connection. */
    public IssuerClient(OutboundClient http, Options options) {
        this.http = http;
        this.options = options;
        this.metadata = cache("metadata", this::fetchMetadata, METADATA_RATE_LIMIT_INTERVAL);
        this.keys = cache("keys", this::fetchKeys, options.rateLimitInterval());
    }

    private <T> CachedDocument<T> cache(
            String name, Supplier<CompletionStage<T>> source, Duration interval) {
        String subject = name + " of " + options.issuer();
        return new CachedDocument<>(
                () -> source.get().whenComplete((document, failure) -> report(subject, failure)),
                options.cacheTtl(),
                options.outageTolerance(),
                interval,
                System::nanoTime);
    }

    private void report(String subject, @Nullable Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (cause == null) {
            problems.clear(ProblemKind.ISSUER_UNAVAILABLE, subject);
        } else if (problems.raise(
                ProblemKind.ISSUER_UNAVAILABLE, subject, String.valueOf(cause.getMessage()))) {
            LOG.warn(
                    "Failed to fetch the {}: {}; a cached copy is used for a limited time",
                    subject,
                    cause.getMessage());
        }
    }

    String issuer() {
        return options.issuer();
    }

    CachedDocument<JWKSet> keys() {
        return keys;
    }

    /** Returns the metadata (OpenID Connect Discovery 1.0, section 4). */
    public IssuerMetadata metadata() {
        return IssuerException.await(metadata.get());
    }

    /** Returns the current value of configured text with secret references. */
    public String secret(String text) {
        return IssuerException.await(http.secret(text));
    }

    /** Sends a request. The response has at most 256 KiB, and a status below 500 other than 429. */
    public HttpResponse send(ClientRequest request) {
        return IssuerException.await(exchange(request));
    }

    private CompletionStage<HttpResponse> exchange(ClientRequest request) {
        return http.send(request, MAX_RESPONSE_BYTES)
                .handle((response, failure) -> requireAvailable(request.uri(), response, failure));
    }

    private static HttpResponse requireAvailable(
            URI uri, HttpResponse response, @Nullable Throwable failure) {
        if (failure != null) {
            OutboundException cause = OutboundException.of(failure);
            boolean isOutage = cause.reason() != OutboundException.Reason.TOO_LARGE;
            throw new IssuerException(
                    "request to " + uri + " failed: " + cause.getMessage(), isOutage);
        }
        if (response.status() >= 500 || response.status() == 429) {
            throw new IssuerException(uri + " returned HTTP status " + response.status(), true);
        }
        return response;
    }

    private CompletionStage<IssuerMetadata> fetchMetadata() {
        String url = issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration";
        return CompletableFuture.completedStage(URI.create(url))
                .thenCompose(this::fetchJson)
                .thenApply(json -> new IssuerMetadata(issuer(), options.allowHttp(), json));
    }

    private CompletionStage<JWKSet> fetchKeys() {
        CompletionStage<URI> url =
                options.jwksUrl().isEmpty()
                        ? metadata.get().thenApply(found -> found.endpoint("jwks_uri"))
                        : CompletableFuture.completedStage(URI.create(options.jwksUrl()));
        return url.thenCompose(this::fetchJson).thenApply(IssuerClient::parseKeys);
    }

    /** Continues on a virtual thread, because parsing keys is too slow for an event loop. */
    private CompletionStage<Map<String, Object>> fetchJson(URI uri) {
        return exchange(ClientRequest.of("GET", uri, ACCEPT_JSON, new byte[0]))
                .thenApplyAsync(response -> parseJson(uri, response), Thread::startVirtualThread);
    }

    private static Map<String, Object> parseJson(URI uri, HttpResponse response) {
        if (response.status() != 200) {
            throw new IssuerException(uri + " returned HTTP status " + response.status());
        }
        try {
            if (!(Json.readSmall(response.body()) instanceof Map<?, ?> map)) {
                throw new IssuerException(uri + " did not return a JSON object");
            }
            return JsonValues.toMap(map);
        } catch (InvalidJsonException e) {
            throw new IssuerException(uri + " returned invalid JSON");
        }
    }

    private static JWKSet parseKeys(Map<String, Object> json) {
        try {
            return JWKSet.parse(json);
        } catch (ParseException e) {
            throw new IssuerException("the JWKS is invalid: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        http.close();
        problems.close();
    }
}
