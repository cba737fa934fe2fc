package io.patchbay.http.spi;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.transport.ConnectionInfo;

import java.util.Map;
import java.util.stream.Collectors;

/** Extracts the request cookies whose names have the router's prefix. */
public final class RouterCookies {
    private static final int MAX_COOKIES = 10;

    /** Each tab that logs in has such a cookie, and they must not displace the ticket. */
    private static final String LOGIN_STATE_PREFIX = ConnectionInfo.COOKIE_PREFIX + "oidc_";

    private RouterCookies() {}

    /**
     * Returns an immutable map of at most ten cookies by name; see {@link ConnectionInfo#cookies}.
     */
    public static Map<String, String> of(HttpRequest request) {
        if (request.header("cookie").isEmpty()) {
            return Map.of();
        }
        return request.cookies().entrySet().stream()
                .filter(cookie -> cookie.getKey().startsWith(ConnectionInfo.COOKIE_PREFIX))
                .filter(cookie -> !cookie.getKey().startsWith(LOGIN_STATE_PREFIX))
                .limit(MAX_COOKIES)
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
