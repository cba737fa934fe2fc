package io.patchbay.support.jwt;

import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.http.BoundedHttpClient;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Fetches JSON documents from a token issuer and caches its metadata. All stages fail with {@link
 * IssuerException}. Thread-safe and non-blocking.
 */
public final class IssuerClient {
    private static final int MAX_RESPONSE_BYTES = 256 << 10;

    /**
     * The connection settings of an issuer.
     *
     * @param issuer the value of the {@code iss} claim; must be an http or https URL for discovery
     * @param jwksUrl the JWKS URL; empty to use discovery
     * @param allowHttp whether an http issuer may name http endpoints on non-loopback hosts
     * @param timeout the total deadline of each request
     * @param cacheTtl the time to live of the metadata and the keys
     * @param rateLimitInterval the interval in which keys are fetched at most twice; less than
     *     {@code cacheTtl}
     */
    public record Options(
            String issuer,
            String jwksUrl,
            boolean allowHttp,
            Duration timeout,
            Duration cacheTtl,
            Duration rateLimitInterval) {}

    private final BoundedHttpClient http;
    private final Options options;
    private @Nullable CompletableFuture<IssuerMetadata> metadata;
    private long metadataExpiryNanos;

    public IssuerClient(BoundedHttpClient http, Options options) {
        this.http = http;
        this.options = options;
    }

    Options options() {
        return options;
    }

    /**
     * Returns the metadata (OpenID Connect Discovery 1.0, section 4). Concurrent callers share one
     * request; failures are not cached.
     */
    public synchronized CompletionStage<IssuerMetadata> metadata() {
        long now = System.nanoTime();
        if (metadata == null
                || metadata.isCompletedExceptionally()
                || now - metadataExpiryNanos >= 0) {
            String issuer = options.issuer();
            String url = issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration";
            metadata =
                    fetch(HttpRequest.newBuilder(URI.create(url)))
                            .thenApply(
                                    json -> new IssuerMetadata(issuer, options.allowHttp(), json))
                            .toCompletableFuture();
            metadataExpiryNanos = now + options.cacheTtl().toNanos();
        }
        return metadata.minimalCompletionStage();
    }

    CompletionStage<Map<String, Object>> fetchJwks() {
        CompletionStage<URI> url =
                options.jwksUrl().isEmpty()
                        ? metadata().thenApply(found -> found.endpoint("jwks_uri"))
                        : CompletableFuture.completedStage(URI.create(options.jwksUrl()));
        return url.thenApply(HttpRequest::newBuilder).thenCompose(this::fetch);
    }

    /** Sends a request whose response must have status 200 and a JSON object of up to 256 KiB. */
    public CompletionStage<Map<String, Object>> fetch(HttpRequest.Builder builder) {
        HttpRequest request = builder.header("accept", "application/json, */*;q=0.1").build();
        return http.send(request, options.timeout(), MAX_RESPONSE_BYTES)
                .handle((response, failure) -> parse(request.uri(), response, failure));
    }

    private static Map<String, Object> parse(
            URI uri, HttpResponse<byte[]> response, @Nullable Throwable failure) {
        if (failure != null) {
            throw new IssuerException("request to " + uri + " failed: " + failure.getCause());
        }
        int status = response.statusCode();
        if (status != 200) {
            throw new IssuerException(uri + " returned HTTP status " + status, status);
        }
        try {
            if (!(Json.readUntrusted(response.body()) instanceof Map<?, ?> map)) {
                throw new IssuerException(uri + " did not return a JSON object");
            }
            var object = new LinkedHashMap<String, Object>();
            map.forEach((key, value) -> object.put(String.valueOf(key), value));
            return object;
        } catch (InvalidJsonException e) {
            throw new IssuerException(uri + " returned invalid JSON");
        }
    }
}
