package io.patchbay.support.http;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpResponse;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The cross-origin policy of a path (Fetch standard, "CORS protocol").
 *
 * @param origins the allowed origins: {@code *}, exact origins or patterns such as {@code
 *     https://*.example.com}
 */
public record CorsPolicy(
        Set<String> origins, boolean allowCredentials, String headers, long maxAgeSeconds) {

    /** The request headers that are allowed by default. */
    public static final String DEFAULT_HEADERS =
            "authorization,content-type,accept,accept-language";

    /** The default time for which a browser may cache a preflight response. */
    public static final int DEFAULT_MAX_AGE_SECONDS = 3600;

    /** Reads a policy with the keys {@code origins}, {@code credentials} and {@code headers}. */
    public static CorsPolicy of(ConfigReader node, long maxAgeSeconds) {
        var origins = new LinkedHashSet<String>();
        if (!(node.value("origins") instanceof List<?> list) || list.isEmpty()) {
            throw node.invalid("origins", "a list of origins");
        }
        list.forEach(origin -> origins.add(String.valueOf(origin)));
        boolean allowCredentials = node.get("credentials").asBoolean(false);
        if (allowCredentials && origins.contains("*")) {
            throw node.invalid(
                    "origins", "explicit origins instead of '*' when credentials are allowed");
        }

        return new CorsPolicy(
                origins,
                allowCredentials,
                node.get("headers").asString(DEFAULT_HEADERS),
                maxAgeSeconds);
    }

    /**
     * Returns the CORS response headers, including {@code Vary: origin} for caches.
     *
     * @param origin the request origin, or empty if there is none
     */
    public Map<String, String> responseHeaders(String origin, String methods) {
        var result = new LinkedHashMap<String, String>();
        result.put("vary", "origin");
        if (allows(origin)) {
            result.put("access-control-allow-origin", origins.contains("*") ? "*" : origin);
            if (allowCredentials) {
                result.put("access-control-allow-credentials", "true");
            }
            if (!methods.isEmpty()) {
                result.put("access-control-allow-methods", methods);
                result.put("access-control-allow-headers", headers);
                result.put("access-control-max-age", Long.toString(maxAgeSeconds));
            }
        }
        return result;
    }

    /**
     * Wraps a handler of GET and POST requests. The result responds to preflight requests and
     * applies the first policy that allows the origin. Without policies, returns the handler.
     */
    public static HttpHandler wrap(List<CorsPolicy> policies, HttpHandler handler) {
        if (policies.isEmpty()) {
            return handler;
        }
        return request -> {
            String origin = String.join(",", request.header("origin"));
            CorsPolicy policy =
                    policies.stream()
                            .filter(each -> each.allows(origin))
                            .findFirst()
                            .orElseGet(policies::getFirst);
            return request.method().equals("OPTIONS")
                    ? CompletableFuture.completedStage(
                            policy.addHeaders(HttpResponse.of(200), origin, "GET,POST,OPTIONS"))
                    : handler.handle(request)
                            .thenApply(response -> policy.addHeaders(response, origin, ""));
        };
    }

    private HttpResponse addHeaders(HttpResponse response, String origin, String methods) {
        HttpResponse result = response;
        for (var header : responseHeaders(origin, methods).entrySet()) {
            result = result.withHeader(header.getKey(), header.getValue());
        }
        return result;
    }

    /** Returns whether pages of an origin may use the path. */
    public boolean allows(String origin) {
        return origins.contains("*")
                || origins.contains(origin)
                || origins.stream().anyMatch(pattern -> matches(origin, pattern));
    }

    private static boolean matches(String origin, String pattern) {
        int star = pattern.indexOf("*.");
        return star > 0
                && origin.startsWith(pattern.substring(0, star))
                && origin.endsWith(pattern.substring(star + 1))
                && origin.length() > pattern.length() - 1;
    }
}
