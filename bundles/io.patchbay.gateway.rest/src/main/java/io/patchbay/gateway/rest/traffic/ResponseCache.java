package io.patchbay.gateway.rest.traffic;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.crypto.Hashes;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Caching for GET responses. Adds {@code Cache-Control} (RFC 9111) and {@code ETag} (RFC 9110
 * section 8.8.3) headers, and stores responses that are the same for all clients in a bounded
 * cache. Thread-safe.
 */
public final class ResponseCache {
    private static final int MAX_ENTRIES = 1000;
    private static final int MAX_BODY_BYTES = 65_536;
    private static final Predicate<String> PRIVATE_DIRECTIVE =
            Pattern.compile("(?i)private|no-store").asPredicate();

    private final Duration maxAge;
    private final boolean isShared;
    private final Cache<String, HttpResponse> responses;

    /**
     * @param isShared whether responses are the same for all clients
     */
    public ResponseCache(Duration maxAge, boolean isShared, LongSupplier clock) {
        this.maxAge = maxAge;
        this.isShared = isShared;
        // Unauthenticated clients can fill the cache, so the JVM must be able to reclaim responses.
        this.responses =
                Caffeine.newBuilder()
                        .executor(Runnable::run)
                        .ticker(clock::getAsLong)
                        .maximumSize(MAX_ENTRIES)
                        .expireAfterWrite(maxAge)
                        .softValues()
                        .build();
    }

    /** Returns the cached response, or {@code null} if it is absent or expired. */
    public @Nullable HttpResponse get(HttpRequest request) {
        return isShared && !maxAge.isZero() ? responses.getIfPresent(key(request)) : null;
    }

    private static String key(HttpRequest request) {
        String key =
                request.target()
                        + "\n"
                        + request.header("accept")
                        + request.header("accept-language")
                        + request.header("origin");
        return digest(key.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the response with caching headers and stores it if it is eligible. Streamed and
     * non-200 responses are returned unchanged.
     */
    public HttpResponse put(HttpRequest request, HttpResponse response) {
        if (response.status() != 200 || response.stream().isPresent()) {
            return response;
        }
        boolean isPublic = isShared && !isPrivate(response);
        HttpResponse tagged =
                response.withHeader("etag", "\"" + digest(response.body()) + "\"")
                        .withHeader("vary", "accept, accept-language");
        if (!maxAge.isZero()) {
            String scope = isPublic ? "public" : "private";
            tagged = tagged.withHeader("cache-control", scope + ", max-age=" + maxAge.toSeconds());
        }
        if (isPublic && !maxAge.isZero() && response.body().length <= MAX_BODY_BYTES) {
            responses.put(key(request), tagged);
        }
        return tagged;
    }

    /** Returns whether the response sets a cookie or forbids shared caching. */
    private static boolean isPrivate(HttpResponse response) {
        for (var header : response.headers().entrySet()) {
            boolean forbidsSharing =
                    header.getKey().equalsIgnoreCase("cache-control")
                            && header.getValue().stream().anyMatch(PRIVATE_DIRECTIVE);
            if (forbidsSharing || header.getKey().equalsIgnoreCase("set-cookie")) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns 304 if {@code If-None-Match} matches the entity tag, otherwise the given response.
     */
    public static HttpResponse applyIfNoneMatch(HttpRequest request, HttpResponse response) {
        List<String> tags = response.headers().getOrDefault("etag", List.of());
        Predicate<String> matches =
                header -> header.strip().equals("*") || header.contains(tags.getFirst());
        return !tags.isEmpty() && request.header("if-none-match").stream().anyMatch(matches)
                ? new HttpResponse(304, response.headers(), new byte[0], Optional.empty())
                : response;
    }

    private static String digest(byte[] body) {
        byte[] hash = Hashes.sha256(body);
        return HexFormat.of().formatHex(hash, 0, 12);
    }
}
