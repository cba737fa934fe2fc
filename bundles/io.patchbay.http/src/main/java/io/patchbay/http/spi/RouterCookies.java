package io.patchbay.http.spi;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.transport.ConnectionInfo;

import java.util.Map;
import java.util.stream.Collectors;

/** Extracts the request cookies whose names have the router's prefix. */
public final class RouterCookies {
    private static final int MAX_COOKIES = 10;

    private RouterCookies() {}

    /**
     * Returns an immutable map of at most ten cookies by name; see {@link ConnectionInfo#cookies}.
     */
    public static Map<String, String> of(HttpRequest request) {
        return request.cookies().entrySet().stream()
                .filter(cookie -> cookie.getKey().startsWith(ConnectionInfo.COOKIE_PREFIX))
                .limit(MAX_COOKIES)
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
