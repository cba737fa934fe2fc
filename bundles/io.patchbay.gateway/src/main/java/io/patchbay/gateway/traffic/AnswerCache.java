package io.patchbay.gateway.traffic;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;

import org.jspecify.annotations.Nullable;

import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Answers to GET that hold for a while: clients keep them (RFC 9111), know them again (RFC 9110
 * section 8.8.3) and, where everybody gets the same, the gateway keeps them, too. Any thread.
 */
public final class AnswerCache {
    private static final int ANSWERS_MAX = 1000;
    private static final int BODY_MAX_BYTES = 65_536;

    private final Duration age;
    private final boolean isShared;
    private final LongSupplier clock;

    private final Map<String, Kept> kept =
            new LinkedHashMap<>(16, 0.75f, true) {
                private static final long serialVersionUID = 1;

                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Kept> eldest) {
                    return size() > ANSWERS_MAX;
                }
            };

    /** Unauthenticated clients can fill the cache, so the JVM must be able to reclaim responses. */
    private record Kept(SoftReference<HttpResponse> response, long until) {}

    /**
     * @param isShared whether everybody gets the same
     */
    public AnswerCache(Duration age, boolean isShared, LongSupplier clock) {
        this.age = age;
        this.isShared = isShared;
        this.clock = clock;
    }

    /** What was answered before; null if that is not known or too old. */
    public @Nullable HttpResponse find(HttpRequest request) {
        if (!isShared || age.isZero()) {
            return null;
        }
        synchronized (kept) {
            Kept known = kept.get(key(request));
            return known != null && clock.getAsLong() - known.until < 0
                    ? known.response.get()
                    : null;
        }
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

    /** Keeps an answer, and tells the client how long it holds. */
    public HttpResponse keep(HttpRequest request, HttpResponse response) {
        if (response.status() != 200 || response.stream().isPresent()) {
            return response;
        }
        HttpResponse named =
                response.with("etag", "\"" + digest(response.body()) + "\"")
                        .with("vary", "accept, accept-language");
        if (!age.isZero()) {
            named =
                    named.with(
                            "cache-control",
                            (isShared ? "public" : "private") + ", max-age=" + age.toSeconds());
        }
        if (isShared && !age.isZero() && response.body().length <= BODY_MAX_BYTES) {
            synchronized (kept) {
                kept.put(
                        key(request),
                        new Kept(new SoftReference<>(named), clock.getAsLong() + age.toNanos()));
            }
        }
        return named;
    }

    /** Without its body for a client that has it. */
    public static HttpResponse unlessKnown(HttpRequest request, HttpResponse response) {
        List<String> tags = response.headers().getOrDefault("etag", List.of());
        boolean isKnown =
                !tags.isEmpty()
                        && request.header("if-none-match").stream()
                                .anyMatch(
                                        known ->
                                                known.strip().equals("*")
                                                        || known.contains(tags.getFirst()));
        return isKnown
                ? new HttpResponse(304, response.headers(), new byte[0], Optional.empty())
                : response;
    }

    private static String digest(byte[] body) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(body);
            return HexFormat.of().formatHex(hash, 0, 12);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // each JDK has it
        }
    }
}
