package io.patchbay.transport.http;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.http.spi.RouterCookies;
import io.patchbay.support.crypto.RandomSecrets;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The ticket cookies of a request, with double-submit CSRF protection. Browsers send cookies
 * regardless of which page made the request. A ticket is therefore accepted only if {@code
 * X-CSRF-Token} matches the CSRF cookie of the same realm, which only pages of the router's site
 * can read.
 */
final class TicketCookies {
    private static final String TICKET_PREFIX = ConnectionInfo.COOKIE_PREFIX + "ticket_";
    private static final String CSRF_PREFIX = ConnectionInfo.COOKIE_PREFIX + "csrf_";

    private final Map<String, String> presented = new TreeMap<>();
    private final Map<String, String> csrfVerified = new TreeMap<>();

    TicketCookies(HttpRequest request) {
        Map<String, String> cookies = RouterCookies.of(request);
        String csrfToken = String.join(",", request.header("x-csrf-token"));
        for (var cookie : cookies.entrySet()) {
            String name = cookie.getKey();
            if (name.startsWith(TICKET_PREFIX) && !cookie.getValue().isEmpty()) {
                presented.put(name, cookie.getValue());
                String realm = name.substring(TICKET_PREFIX.length());
                String expected = cookies.getOrDefault(CSRF_PREFIX + realm, "");
                if (RandomSecrets.matches(expected, csrfToken)) {
                    csrfVerified.put(name, cookie.getValue());
                }
            }
        }
    }

    /** Returns whether the request has tickets but none passes the CSRF check. */
    boolean failsCsrfCheck() {
        return !presented.isEmpty() && csrfVerified.isEmpty();
    }

    /** Returns the tickets that passed the CSRF check, by cookie name. */
    Map<String, String> csrfVerified() {
        return Collections.unmodifiableMap(csrfVerified);
    }

    /** Returns whether the request carries all tickets with which the connection was opened. */
    boolean containsAll(Map<String, String> original) {
        return original.entrySet().stream()
                .allMatch(ticket -> isPresented(ticket.getKey(), ticket.getValue()));
    }

    private boolean isPresented(String name, String ticket) {
        return RandomSecrets.matches(ticket, presented.getOrDefault(name, ""));
    }
}
