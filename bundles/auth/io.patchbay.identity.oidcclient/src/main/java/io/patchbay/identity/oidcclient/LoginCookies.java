package io.patchbay.identity.oidcclient;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.jwt.OidcProvider;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.wamp.Uri;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Reads and writes the cookies of a realm for one request.
 *
 * <ul>
 *   <li>{@code bondy_ticket_<realm>} authenticates the browser until the ticket expires.
 *   <li>{@code bondy_csrf_<realm>} is read by pages, which send it as {@code x-csrf-token}.
 *   <li>{@code bondy_oidc_<realm>} keeps the provider's name and the ticket beyond its expiry,
 *       because the session at the provider lasts longer and a logout must still end it.
 *   <li>{@code bondy_oidc_<realm>_<state>} is a {@link PendingLogin}. Each tab has its own.
 * </ul>
 *
 * The last two use {@code SameSite=Lax}, because a strict cookie would not be sent on the redirect
 * from the provider.
 */
record LoginCookies(Uri realm, HttpRequest request) {
    private static final long PENDING_MAX_AGE_S = 300;
    private static final long LOGOUT_MAX_AGE_S = Duration.ofDays(30).toSeconds();

    /** Keeps abandoned logins from exceeding the header limits of proxies and listeners. */
    private static final int MAX_PENDING_BYTES = 4096;

    private String name(String kind) {
        String realmName = realm.toString().toLowerCase(Locale.ROOT);
        return ConnectionInfo.COOKIE_PREFIX + kind + "_" + realmName;
    }

    private String pendingPrefix() {
        return name("oidc") + "_";
    }

    private String name(PendingLogin login) {
        return pendingPrefix() + login.state().getValue();
    }

    /** Stores a pending login, and drops the oldest ones if they take too much room. */
    HttpResponse addPending(HttpResponse response, PendingLogin added) {
        HttpResponse result =
                set(
                        response,
                        name(added),
                        added.encode(),
                        PENDING_MAX_AGE_S,
                        "; HttpOnly; SameSite=Lax");
        int bytes = size(added);
        for (PendingLogin other : pendingLogins()) {
            bytes += size(other);
            if (bytes > MAX_PENDING_BYTES) {
                result = removePending(result, other);
            }
        }
        return result;
    }

    private int size(PendingLogin login) {
        return name(login).length() + login.encode().length();
    }

    /** Returns the pending logins, newest first. */
    private List<PendingLogin> pendingLogins() {
        String prefix = pendingPrefix();
        return request.cookies().entrySet().stream()
                .filter(cookie -> cookie.getKey().startsWith(prefix))
                .flatMap(
                        cookie ->
                                PendingLogin.decode(
                                        cookie.getKey().substring(prefix.length()),
                                        cookie.getValue())
                                        .stream())
                .sorted(Comparator.comparingLong(PendingLogin::startedAt).reversed())
                .toList();
    }

    Optional<PendingLogin> pending(String state) {
        return pendingLogins().stream()
                .filter(login -> RandomSecrets.matches(login.state().getValue(), state))
                .findFirst();
    }

    HttpResponse removePending(HttpResponse response, PendingLogin login) {
        return set(response, name(login), "", 0, "");
    }

    /** Sets the cookies of a completed login. */
    HttpResponse setTicket(HttpResponse response, OidcProvider provider, String ticket) {
        long lifetimeS = provider.loginLifetimeS();
        long untilLogoutS = lifetimeS + LOGOUT_MAX_AGE_S;
        String scope = domain(provider.cookieDomain()) + "; SameSite=" + provider.sameSite();
        HttpResponse result =
                set(response, name("ticket"), ticket, lifetimeS, scope + "; HttpOnly");
        result = set(result, name("csrf"), RandomSecrets.base64Url(32), untilLogoutS, scope);
        return set(
                result,
                name("oidc"),
                PercentEncoding.encode(provider.name()) + ":" + ticket,
                untilLogoutS,
                domain(provider.cookieDomain()) + "; HttpOnly; SameSite=Lax");
    }

    /** Returns the browser's latest ticket, which may have expired, or an empty string. */
    String latestTicket() {
        String login = request.cookies().getOrDefault(name("oidc"), "");
        return request.cookies()
                .getOrDefault(name("ticket"), login.substring(login.indexOf(':') + 1));
    }

    /** Returns whether the browser's latest login was at the given provider. */
    boolean isLoggedInAt(String provider) {
        String login = request.cookies().getOrDefault(name("oidc"), "");
        return login.startsWith(PercentEncoding.encode(provider) + ":");
    }

    /** Returns whether {@code x-csrf-token} matches the CSRF cookie (double-submit check). */
    boolean hasValidCsrfToken() {
        String expected = request.cookies().getOrDefault(name("csrf"), "");
        return RandomSecrets.matches(expected, String.join(",", request.header("x-csrf-token")));
    }

    /** Expires the cookies of a completed login. */
    HttpResponse clear(HttpResponse response, String domain) {
        HttpResponse result = response;
        for (String kind : List.of("ticket", "csrf", "oidc")) {
            result = set(result, name(kind), "", 0, domain(domain));
        }
        return result;
    }

    private HttpResponse set(
            HttpResponse response, String name, String value, long maxAgeS, String attributes) {
        String secure = request.target().scheme().equals("https") ? "; Secure" : "";
        return response.withHeader(
                "set-cookie",
                name + "=" + value + "; Path=/; Max-Age=" + maxAgeS + attributes + secure);
    }

    private static String domain(String name) {
        return name.isEmpty() ? "" : "; Domain=" + name;
    }
}
