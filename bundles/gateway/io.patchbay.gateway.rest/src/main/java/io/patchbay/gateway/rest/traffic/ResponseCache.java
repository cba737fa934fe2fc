package io.patchbay.gateway.rest.traffic;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.memory.MemoryPolicy;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A bounded shared cache (RFC 9111) for the GET responses of one operation. It also adds {@code
 * Cache-Control}, {@code Vary} and {@code ETag} for the caches downstream. It never revalidates or
 * serves stale responses. Thread-safe.
 */
public final class ResponseCache {
    /** The total size of the responses of all operations. */
    static final long MAX_BYTES = MemoryPolicy.RESPONSE_CACHE.bytes();

    private static final int ENTRY_OVERHEAD_BYTES = 600;
    private static final int HEADER_OVERHEAD_BYTES = 150;
    private static final int PATH_STRIPES = 256;
    private static final int MAX_BODY_BYTES = 65_536;
    private static final String CACHE_CONTROL = "cache-control";
    private static final String AUTHORIZATION = "authorization";
    private static final List<String> PRESERVED_DIRECTIVES =
            List.of("no-cache", "no-transform", "must-revalidate", "proxy-revalidate", "immutable");

    private static final Cache<Key, Entry> RESPONSES =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumWeight(MAX_BYTES)
                    .<Key, Entry>weigher((key, entry) -> entry.bytes())
                    .expireAfter(
                            Expiry.<Key, Entry>writing(
                                    (key, entry) -> Duration.ofSeconds(entry.lifetimeS)))
                    .build();

    private final Duration maxAge;
    private final CacheScope scope;
    private final LongSupplier clock;

    /** Incrementing a generation invalidates the responses for the paths that hash to it. */
    private final AtomicLongArray generations = new AtomicLongArray(PATH_STRIPES);

    /**
     * @param operation identifies the operation by identity
     * @param request the digest of everything that selects a response
     */
    private record Key(AtomicLongArray operation, long generation, String request) {}

    /**
     * @param vary the request headers that the response names in {@code Vary}
     * @param varyDigest the digest of their values in the original request
     * @param generatedAtNanos the clock's time at which the age of the response was zero
     */
    private record Entry(
            HttpResponse response,
            Set<String> vary,
            String varyDigest,
            long generatedAtNanos,
            long lifetimeS) {
        int bytes() {
            int bytes = ENTRY_OVERHEAD_BYTES + response.body().length;
            for (var header : response.headers().entrySet()) {
                for (String value : header.getValue()) {
                    bytes += HEADER_OVERHEAD_BYTES + header.getKey().length() + value.length();
                }
            }
            return bytes + vary.size() * HEADER_OVERHEAD_BYTES;
        }
    }

    /**
     * @param maxAge the longest freshness lifetime; zero adds only entity tags
     * @param clock a monotonic clock, in nanoseconds
     */
    public ResponseCache(Duration maxAge, CacheScope scope, LongSupplier clock) {
        this.maxAge = maxAge;
        this.scope = scope;
        this.clock = clock;
    }

    /** Returns a fresh response that satisfies the request, with its {@code Age} (section 4). */
    public Optional<HttpResponse> get(HttpRequest request) {
        Entry entry =
                isShared(request) && !maxAge.isZero()
                        ? RESPONSES.getIfPresent(key(request, generation(request)))
                        : null;
        if (entry == null || !entry.varyDigest.equals(digest(request, entry.vary))) {
            return Optional.empty();
        }
        var directives =
                CacheDirectives.parse(
                        request.header(
                                request.headers().containsKey(CACHE_CONTROL)
                                        ? CACHE_CONTROL
                                        : "pragma"));
        long ageS = TimeUnit.NANOSECONDS.toSeconds(clock.getAsLong() - entry.generatedAtNanos);
        boolean isUsable =
                !directives.has("no-cache")
                        && ageS < directives.get("max-age").orElse(Long.MAX_VALUE)
                        && ageS + directives.get("min-fresh").orElse(0) < entry.lifetimeS;
        return isUsable
                ? Optional.of(replace(entry.response, "age", Long.toString(ageS)))
                : Optional.empty();
    }

    /** Excludes requests with credentials (section 3.5) or with a body, which is not in the key. */
    private boolean isShared(HttpRequest request) {
        return scope.isShared()
                && !request.headers().containsKey(AUTHORIZATION)
                && !request.headers().containsKey("transfer-encoding")
                && request.header("content-length").stream().allMatch("0"::equals);
    }

    /**
     * Returns the response with caching headers and stores it if section 3 allows that. Streamed
     * and non-200 responses are returned unchanged.
     *
     * @param upstream the headers, by lower-case name, of the upstream response from which a
     *     template rendered this one. They apply even if the template dropped them
     * @param generation the {@link #generation} from before the action started. If the path has
     *     been invalidated since, the response is never served from the cache
     */
    public HttpResponse put(
            HttpRequest request, HttpResponse response, Map<?, ?> upstream, long generation) {
        if (response.status() != 200 || response.stream().isPresent()) {
            return response;
        }
        var headers = new Headers(response, upstream);
        Set<String> vary = headers.vary();
        HttpResponse tagged =
                response.headers().containsKey("etag")
                        ? response
                        : response.withHeader("etag", "\"" + digest(response.body()) + "\"");
        tagged = replace(tagged, "vary", String.join(", ", announcedVary(request, vary)));
        if (maxAge.isZero()) {
            return tagged;
        }

        var directives = CacheDirectives.parse(headers.all(CACHE_CONTROL));
        // The gateway sets X-Forwarded-For to the client's address, which is not in the key.
        boolean isShared =
                isShared(request)
                        && !directives.has("private")
                        && !directives.has("no-store")
                        && headers.all("set-cookie").isEmpty()
                        && !vary.contains("*")
                        && !vary.contains("x-forwarded-for");
        // Vary cannot list all headers, and only an upstream server knows which of them matter.
        boolean isPublic =
                isShared
                        && (!scope.readsAllHeaders()
                                || (!upstream.isEmpty()
                                        && !request.headers().containsKey("cookie")));
        long lifetimeS = lifetimeS(headers, directives, isShared);
        long ageS =
                headers.all("age").stream()
                        .mapToLong(CacheDirectives::deltaSeconds)
                        .max()
                        .orElse(0);
        tagged = replace(tagged, CACHE_CONTROL, cacheControl(directives, isPublic, lifetimeS));
        if (ageS > 0) {
            tagged = replace(tagged, "age", Long.toString(ageS));
        }

        if (!isShared(request)
                || CacheDirectives.parse(request.header(CACHE_CONTROL)).has("no-store")) {
            return tagged;
        }
        if (isShared
                && !directives.has("no-cache")
                && ageS < lifetimeS
                && response.body().length <= MAX_BODY_BYTES) {
            long generatedAtNanos = clock.getAsLong() - TimeUnit.SECONDS.toNanos(ageS);
            RESPONSES.put(
                    key(request, generation),
                    new Entry(tagged, vary, digest(request, vary), generatedAtNanos, lifetimeS));
        } else {
            RESPONSES.invalidate(key(request, generation));
        }
        return tagged;
    }

    /** Returns a number that changes whenever the request's path is invalidated. */
    public long generation(HttpRequest request) {
        return generations.get(stripe(request));
    }

    /** Invalidates the responses for the path of a successful unsafe request (section 4.4). */
    public void invalidate(HttpRequest request) {
        generations.incrementAndGet(stripe(request));
    }

    private Set<String> announcedVary(HttpRequest request, Set<String> vary) {
        var names = new LinkedHashSet<>(scope.headers());
        names.addAll(vary);
        if (request.headers().containsKey(AUTHORIZATION)) {
            names.add(AUTHORIZATION);
        }
        return names;
    }

    /** Returns the freshness lifetime (section 4.2.1), limited to the configured one. */
    private long lifetimeS(Headers headers, CacheDirectives directives, boolean isShared) {
        long declared = directives.get("max-age").orElseGet(headers::secondsUntilExpires);
        return Math.min(
                maxAge.toSeconds(),
                isShared ? directives.get("s-maxage").orElse(declared) : declared);
    }

    private static String cacheControl(
            CacheDirectives directives, boolean isPublic, long lifetimeS) {
        var parts = new ArrayList<String>();
        parts.add(isPublic ? "public" : "private");
        PRESERVED_DIRECTIVES.stream().filter(directives::has).forEach(parts::add);
        if (directives.has("no-store")) {
            parts.add("no-store");
        } else if (isPublic && directives.get("max-age").orElse(lifetimeS) < lifetimeS) {
            parts.add(
                    "max-age="
                            + directives.get("max-age").orElseThrow()
                            + ", s-maxage="
                            + lifetimeS);
        } else {
            parts.add("max-age=" + lifetimeS);
        }
        return String.join(", ", parts);
    }

    /** The headers of a response together with those of its upstream response. */
    private record Headers(HttpResponse response, Map<?, ?> upstream) {
        List<String> all(String name) {
            var values = new ArrayList<String>();
            response.headers()
                    .forEach(
                            (header, own) ->
                                    values.addAll(header.equalsIgnoreCase(name) ? own : List.of()));
            if (upstream.get(name) instanceof String value) {
                values.add(value);
            } else if (upstream.get(name) instanceof List<?> lines) {
                lines.forEach(line -> values.add(String.valueOf(line)));
            }
            return values;
        }

        Set<String> vary() {
            var names = new LinkedHashSet<String>();
            all("vary").stream()
                    .flatMap(value -> Stream.of(value.split(",")))
                    .map(name -> name.strip().toLowerCase(Locale.ROOT))
                    .filter(name -> !name.isEmpty())
                    .forEach(names::add);
            return names;
        }

        /** An invalid {@code Expires} means that the response is stale (section 5.3). */
        long secondsUntilExpires() {
            long now =
                    all("date").stream()
                            .findFirst()
                            .flatMap(Headers::epochSecond)
                            .orElseGet(() -> Instant.now().getEpochSecond());
            return all("expires").stream()
                    .mapToLong(text -> Math.max(0, epochSecond(text).orElse(now) - now))
                    .min()
                    .orElse(Long.MAX_VALUE);
        }

        private static Optional<Long> epochSecond(String date) {
            try {
                return Optional.of(
                        DateTimeFormatter.RFC_1123_DATE_TIME
                                .parse(date, Instant::from)
                                .getEpochSecond());
            } catch (DateTimeParseException e) {
                return Optional.empty();
            }
        }
    }

    private static HttpResponse replace(HttpResponse response, String name, String value) {
        var headers = new LinkedHashMap<>(response.headers());
        headers.keySet().removeIf(name::equalsIgnoreCase);
        headers.put(name, List.of(value));
        return new HttpResponse(response.status(), headers, response.body(), response.stream());
    }

    /**
     * Returns 304 if {@code If-None-Match} matches a complete 200 response, otherwise the response.
     */
    public static HttpResponse applyIfNoneMatch(HttpRequest request, HttpResponse response) {
        List<String> tags = response.headers().getOrDefault("etag", List.of());
        if (response.status() != 200 || response.stream().isPresent() || tags.isEmpty()) {
            return response;
        }
        String tag = tags.getFirst().replaceFirst("^W/", ""); // weak comparison
        Predicate<String> matches = header -> header.strip().equals("*") || header.contains(tag);
        return request.header("if-none-match").stream().anyMatch(matches)
                ? new HttpResponse(304, response.headers(), new byte[0], Optional.empty())
                : response;
    }

    private Key key(HttpRequest request, long generation) {
        return new Key(generations, generation, digest(request, scope.keyHeaders(request)));
    }

    private static int stripe(HttpRequest request) {
        return Math.floorMod(request.path().hashCode(), PATH_STRIPES);
    }

    /** Returns a digest of the request's URI and the given headers. */
    private static String digest(HttpRequest request, Collection<String> headers) {
        var text = new StringBuilder(request.target().toString());
        for (String name : headers) {
            request.header(name)
                    .forEach(value -> text.append('\n').append(name).append(':').append(value));
        }
        return digest(text.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static String digest(byte[] bytes) {
        return HexFormat.of().formatHex(Hashes.sha256(bytes), 0, 16);
    }
}
