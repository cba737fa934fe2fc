package io.patchbay.identity.oidcclient;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Uri;

import java.util.Locale;
import java.util.Optional;

/** Reads and writes the pending-login, ticket and CSRF cookies of a realm. */
record LoginCookies(Uri realm) {
    private static final int PENDING_MAX_AGE_S = 300;

    private String name(String kind) {
        String realmName = realm.toString().toLowerCase(Locale.ROOT);
        return ConnectionInfo.COOKIE_PREFIX + kind + "_" + realmName;
    }

    /**
     * Stores a pending login for five minutes. Uses {@code SameSite=Lax} because a strict cookie
     * would not be sent on the redirect from the provider.
     */
    HttpResponse setPendingLogin(HttpResponse response, HttpRequest request, PendingLogin pending) {
        String attributes = "; Path=/; Max-Age=" + PENDING_MAX_AGE_S + "; HttpOnly; SameSite=Lax";
        return set(response, "oidc", pending.encode() + attributes + secure(request));
    }

    Optional<PendingLogin> pending(HttpRequest request) {
        return Optional.ofNullable(request.cookies().get(name("oidc")))
                .flatMap(text -> PendingLogin.decode(text, request));
    }

    /**
     * Sets the cookies of a completed login. The ticket cookie is HttpOnly. Pages read the CSRF
     * cookie and send its value as {@code x-csrf-token} with state-changing requests.
     */
    HttpResponse setTicket(
            HttpResponse response, HttpRequest request, OidcProvider provider, String ticket) {
        String maxAge =
                provider.ticketLifetimeS() == 0 ? "" : "; Max-Age=" + provider.ticketLifetimeS();
        String attributes = maxAge + attributes(request, provider);
        HttpResponse withTicket =
                set(expire(response, "oidc", ""), "ticket", ticket + attributes + "; HttpOnly");
        return set(withTicket, "csrf", PendingLogin.randomToken() + attributes);
    }

    private static String attributes(HttpRequest request, OidcProvider provider) {

        String sameSite = "; SameSite=" + provider.sameSite();
        return "; Path=/" + domain(provider) + sameSite + secure(request);
    }

    private static String secure(HttpRequest request) {
        return request.target().scheme().equals("https") ? "; Secure" : "";
    }

    Optional<String> ticket(HttpRequest request) {
        return Optional.ofNullable(request.cookies().get(name("ticket")));
    }

    /** Returns whether {@code x-csrf-token} matches the CSRF cookie (double-submit check). */
    boolean hasValidCsrfToken(HttpRequest request) {
        String expected = request.cookies().getOrDefault(name("csrf"), "");
        String sent = String.join(",", request.header("x-csrf-token"));
        return !expected.isEmpty() && OidcHttpMessages.secretEquals(expected, sent);
    }

    /** Expires the ticket and CSRF cookies. */
    HttpResponse clear(HttpResponse response, OidcProvider provider) {

        return expire(expire(response, "ticket", domain(provider)), "csrf", domain(provider));
    }

    private HttpResponse expire(HttpResponse response, String kind, String attributes) {
        return set(response, kind, "; Path=/; Max-Age=0" + attributes);
    }

    private HttpResponse set(HttpResponse response, String kind, String valueAndAttributes) {
        return response.withHeader("set-cookie", name(kind) + "=" + valueAndAttributes);
    }

    private static String domain(OidcProvider provider) {
        return provider.cookieDomain().isEmpty() ? "" : "; Domain=" + provider.cookieDomain();
    }
}
