package io.patchbay.identity.oidcclient;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Uri;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.Optional;

/** Reads and writes the pending-login, ticket and CSRF cookies of a realm. */
record LoginCookies(Uri realm) {
    private static final int PENDING_MAX_AGE_S = 300;

    private String name(String kind) {
        return ConnectionInfo.COOKIE_PREFIX
                + kind
                + "_"
                + realm.toString().toLowerCase(Locale.ROOT);
    }

    /**
     * Stores a pending login for five minutes. Uses {@code SameSite=Lax} because a strict cookie
     * would not be sent on the redirect from the provider.
     */
    HttpResponse setPendingLogin(HttpResponse response, HttpRequest request, PendingLogin pending) {
        String value = "%s; Path=/; Max-Age=%d; HttpOnly; SameSite=Lax%s";
        return response.withHeader(
                "set-cookie",
                name("oidc")
                        + "="
                        + value.formatted(pending.encode(), PENDING_MAX_AGE_S, secure(request)));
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
        return expire(response, "oidc", "")
                .withHeader("set-cookie", name("ticket") + "=" + ticket + attributes + "; HttpOnly")
                .withHeader(
                        "set-cookie", name("csrf") + "=" + PendingLogin.randomToken() + attributes);
    }

    private static String attributes(HttpRequest request, OidcProvider provider) {
        String domain =
                provider.cookieDomain().isEmpty() ? "" : "; Domain=" + provider.cookieDomain();
        return "; Path=/" + domain + "; SameSite=" + provider.sameSite() + secure(request);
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
        return !expected.isEmpty()
                && MessageDigest.isEqual(
                        expected.getBytes(StandardCharsets.UTF_8),
                        sent.getBytes(StandardCharsets.UTF_8));
    }

    /** Expires the ticket and CSRF cookies. */
    HttpResponse clear(HttpResponse response, OidcProvider provider) {
        String domain =
                provider.cookieDomain().isEmpty() ? "" : "; Domain=" + provider.cookieDomain();
        return expire(expire(response, "ticket", domain), "csrf", domain);
    }

    private HttpResponse expire(HttpResponse response, String kind, String attributes) {
        return response.withHeader("set-cookie", name(kind) + "=; Path=/; Max-Age=0" + attributes);
    }
}
