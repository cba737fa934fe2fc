package io.patchbay.management.rest.api;

import io.patchbay.api.http.HttpRequest;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * Protects against cross-site request forgery, in which another site makes a browser send requests
 * with its cached credentials. Checks the {@code Sec-Fetch-Site} and {@code Origin} headers, which
 * non-browser clients omit.
 */
final class CsrfCheck {
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");
    private static final Set<String> CROSS_ORIGIN_FETCH_SITES = Set.of("cross-site", "same-site");
    private static final Pattern SCHEME = Pattern.compile("^[a-z]+://");

    private CsrfCheck() {}

    /**
     * @throws AdminApiException if a cross-origin request uses an unsafe method
     */
    static void verify(HttpRequest request) {
        boolean isCrossOrigin =
                request.header("sec-fetch-site").stream()
                                .anyMatch(CROSS_ORIGIN_FETCH_SITES::contains)
                        || !request.header("origin").stream()
                                .allMatch(origin -> isSameHost(origin, request));
        if (isCrossOrigin && !SAFE_METHODS.contains(request.method())) {
            throw new AdminApiException(
                    403,
                    "wamp.error.not_authorized",
                    "cross-origin requests must not modify state");
        }
    }

    /**
     * Compares host and port only, because a TLS-terminating proxy may not forward the original
     * scheme.
     */
    private static boolean isSameHost(String origin, HttpRequest request) {
        return host(origin).equalsIgnoreCase(host(request.target().origin()));
    }

    private static String host(String origin) {
        return SCHEME.matcher(origin).replaceFirst("");
    }
}
