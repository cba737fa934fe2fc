package io.patchbay.identity.oidcclient;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.nimbusds.jose.proc.BadJOSEException;

import io.patchbay.support.http.BoundedHttpClient;
import io.patchbay.support.jwt.IssuerClient;
import io.patchbay.support.jwt.IssuerMetadata;
import io.patchbay.support.jwt.JwtVerifier;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * A client for identity providers that caches their metadata and keys. Thread-safe and
 * non-blocking.
 */
final class OidcClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CACHE_TTL = Duration.ofMinutes(5);
    private static final Duration JWKS_RATE_LIMIT_INTERVAL = Duration.ofSeconds(30);
    private static final int CLOCK_SKEW_S = 30;
    private static final int MAX_CACHED_PROVIDERS = 1000;

    private record Issuer(IssuerClient client, JwtVerifier verifier) {}

    private final BoundedHttpClient http = new BoundedHttpClient(TIMEOUT);
    private final LoadingCache<OidcProvider, Issuer> issuers =
            Caffeine.newBuilder().maximumSize(MAX_CACHED_PROVIDERS).build(this::newIssuer);

    private Issuer newIssuer(OidcProvider provider) {
        String url = provider.issuer().toString();
        boolean allowHttp = url.startsWith("http:"); // requires allow_unsafe_http
        var options =
                new IssuerClient.Options(
                        url, "", allowHttp, TIMEOUT, CACHE_TTL, JWKS_RATE_LIMIT_INTERVAL);
        var client = new IssuerClient(http, options);
        return new Issuer(
                client,
                new JwtVerifier(
                        client, JwtVerifier.ALGORITHMS, Set.of(provider.clientId()), CLOCK_SKEW_S));
    }

    CompletionStage<IssuerMetadata> metadata(OidcProvider provider) {
        return issuers.get(provider).client().metadata();
    }

    /**
     * Validates an ID token and returns its claims (OpenID Connect Core, section 3.1.3.7). Uses a
     * virtual thread because fetching keys blocks.
     */
    CompletionStage<Map<String, Object>> validateIdToken(
            OidcProvider provider, String token, String nonce) {
        return CompletableFuture.supplyAsync(
                () -> validatedClaims(provider, token, nonce), Thread::startVirtualThread);
    }

    private Map<String, Object> validatedClaims(OidcProvider provider, String token, String nonce) {
        try {
            Map<String, Object> claims =
                    issuers.get(provider).verifier().verify(token).toJSONObject();
            if (claims.get("sub") == null
                    || !nonce.equals(claims.get("nonce"))
                    || !provider.clientId()
                            .equals(claims.getOrDefault("azp", provider.clientId()))) {
                throw new BadJOSEException("The sub, nonce or azp claim is invalid");
            }
            return claims;
        } catch (BadJOSEException e) {
            throw new OidcLoginException(
                    502, "The identity provider returned an invalid ID token", e);
        }
    }

    /** Fetches a JSON object with a bearer token. */
    CompletionStage<Map<String, Object>> get(URI uri, OidcProvider provider, String token) {
        return issuers.get(provider)
                .client()
                .fetch(HttpRequest.newBuilder(uri).header("authorization", "Bearer " + token));
    }

    /** Posts a form with the router's client credentials for the provider. */
    CompletionStage<Map<String, Object>> post(
            URI uri, OidcProvider provider, Map<String, String> fields) {
        var form = new LinkedHashMap<>(fields);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        if (provider.clientSecret().isEmpty()) {
            form.put("client_id", provider.clientId());
        } else {
            String credentials =
                    urlEncode(provider.clientId()) + ":" + urlEncode(provider.clientSecret());
            byte[] bytes = credentials.getBytes(StandardCharsets.UTF_8);
            request.header("authorization", "Basic " + Base64.getEncoder().encodeToString(bytes));
        }
        request.header("content-type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(encodeForm(form)));
        return issuers.get(provider).client().fetch(request);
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
        http.close();
    }
}
