package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigReader;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The cross-origin policy of a path (Fetch standard, "CORS protocol").
 *
 * @param origins the allowed origins: {@code *}, exact origins or patterns such as {@code
 *     https://*.example.com}
 */
public record CorsPolicy(
        Set<String> origins, boolean allowCredentials, String headers, long maxAgeSeconds) {

    static CorsPolicy of(ConfigReader node) {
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
                node.get("headers").asString("authorization,content-type,accept,accept-language"),
                SpecScope.maxAge(node, 3600).toSeconds());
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

    private boolean allows(String origin) {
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
