package io.patchbay.identity.oidcclient;

import com.nimbusds.jwt.proc.BadJWTException;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.WampException;
import io.patchbay.jwt.ClaimMapping;
import io.patchbay.jwt.IssuerException;
import io.patchbay.jwt.OidcProvider;
import io.patchbay.spi.token.FederatedLogins;
import io.patchbay.spi.token.FederatedLogins.Login;
import io.patchbay.spi.token.FederatedLogins.ProviderSession;
import io.patchbay.support.log.SecurityEventLog;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * The login, callback and logout endpoints of a realm. They keep no state on the node, and read the
 * realm's {@code info.oidc_providers} on each request. Thread-safe; blocks.
 *
 * <p>Login and logout take the query parameters {@code provider}, and {@code redirect_uri}, the
 * same-origin page to open afterwards.
 *
 * @param defaultProvider the provider of a request that names none; may be empty if there is one
 */
record BrowserFlow(Uri realm, String defaultProvider, FederatedLogins logins, OidcClients clients) {
    private static final String PATH_PREFIX = "/oidc/";
    private static final SecurityEventLog SECURITY_LOG = new SecurityEventLog();

    /** A longer target would not fit into the cookie of a pending login. */
    private static final int MAX_TARGET_LENGTH = 2048;

    /**
     * Servers need not accept more than 8,000 characters in a URI (RFC 9110, section 4.1). Without
     * the hint, the provider identifies the client by its ID and asks the user to confirm.
     */
    private static final int MAX_ID_TOKEN_HINT_LENGTH = 7500;

    /** Redirects the browser to the provider. */
    HttpResponse login(HttpRequest request) {
        OidcClient client = client(parameter(request, "provider"));
        String target = localPath(parameter(request, "redirect_uri"), request).orElse("/");
        PendingLogin pending = PendingLogin.begin(client.provider().name(), target);
        URI location = client.loginUri(pending, callbackUri(request, client.provider()));
        return new LoginCookies(realm, request).addPending(redirect(location.toString()), pending);
    }

    /** Receives the provider's authentication response, and issues a ticket. */
    HttpResponse callback(HttpRequest request) {
        var cookies = new LoginCookies(realm, request);
        PendingLogin pending =
                cookies.pending(parameter(request, "state"))
                        .filter(login -> isCallbackOf(login, request))
                        .orElseThrow(
                                () ->
                                        new OidcLoginException(
                                                403,
                                                "The login state is missing, invalid or expired"));
        OidcClient client = client(pending.provider());
        OidcProvider provider = client.provider();
        String ticket;
        String authid = null;
        try {
            OidcClient.Assertion assertion =
                    client.completeLogin(pending, callbackUri(request, provider), request.query());
            authid =
                    ExternalIds.of(provider.issuer(), String.valueOf(assertion.claims().get("sub")))
                            .orElse(null);
            ticket = issueTicket(provider, assertion, cookies.latestTicket());
        } catch (OidcLoginException e) {
            SECURITY_LOG.loginFailed(realm, authid, "oidc", request.connection(), e.reason());
            return e.page();
        }
        HttpResponse response = redirect(localPath(pending.target(), request).orElse("/"));
        return cookies.setTicket(cookies.removePending(response, pending), provider, ticket);
    }

    private String issueTicket(
            OidcProvider provider, OidcClient.Assertion assertion, String previousTicket) {
        ClaimMapping.User user;
        try {
            user = provider.claims().user(assertion.claims());
        } catch (BadJWTException e) {
            throw noAccount(e.getMessage());
        }
        String hint =
                assertion.idToken().length() <= MAX_ID_TOKEN_HINT_LENGTH ? assertion.idToken() : "";
        var login =
                new Login(
                        user.authid(),
                        user.roles(),
                        provider.loginLifetimeS(),
                        new ProviderSession(provider.name(), hint));
        try {
            return logins.login(realm, login, previousTicket).toCompletableFuture().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof WampException refusal
                    && refusal.error().equals(WampError.AUTHENTICATION_FAILED)) {
                throw noAccount(
                        user.roles().isEmpty()
                                ? provider.claims().explainMissingRoles(assertion.claims())
                                        + ", and "
                                        + refusal.text()
                                : refusal.text());
            }
            throw e;
        }
    }

    private static boolean isCallbackOf(PendingLogin login, HttpRequest request) {
        return request.method().equals("GET")
                && request.path().endsWith(callbackPath(login.provider()));
    }

    private static OidcLoginException noAccount(@Nullable String reason) {
        return new OidcLoginException(403, "You have no account or role in this realm", reason);
    }

    /**
     * Revokes the browser's tickets and redirects it to the provider that logged it in. Accepts
     * {@code GET} for links, and {@code POST} with {@code x-csrf-token} for scripts.
     */
    HttpResponse logout(HttpRequest request) {
        var cookies = new LoginCookies(realm, request);
        boolean isProtectedPost = request.method().equals("POST") && cookies.hasValidCsrfToken();
        if (!request.method().equals("GET") && !isProtectedPost) {
            throw new OidcLoginException(
                    403, "The x-csrf-token header is missing or does not match the CSRF cookie");
        }
        Map<String, Object> configs = logins.providers(realm, OidcProvider.FIELD);
        ProviderSession session =
                logins.logout(realm, cookies.latestTicket())
                        .toCompletableFuture()
                        .join()
                        .orElseGet(() -> sessionWithoutTicket(request, cookies, configs));
        String name = providerName(session.provider(), configs);
        if (!configs.containsKey(name)) {
            // Another tab has logged out already, or the provider was deleted.
            String target = localPath(parameter(request, "redirect_uri"), request).orElse("/");
            return cookies.clear(redirect(target), "");
        }
        OidcClient client = client(name);
        return cookies.clear(
                logoutAtProvider(request, client, session), client.provider().cookieDomain());
    }

    private static ProviderSession sessionWithoutTicket(
            HttpRequest request, LoginCookies cookies, Map<String, Object> configs) {
        Optional<String> latest = configs.keySet().stream().filter(cookies::isLoggedInAt).findAny();
        return new ProviderSession(latest.orElse(parameter(request, "provider")), "");
    }

    private String providerName(String requested, Map<String, Object> configs) {
        String name = requested.isEmpty() ? defaultProvider : requested;
        return name.isEmpty() && configs.size() == 1 ? configs.keySet().iterator().next() : name;
    }

    private static HttpResponse logoutAtProvider(
            HttpRequest request, OidcClient client, ProviderSession session) {
        Optional<String> target = localPath(parameter(request, "redirect_uri"), request);
        // The callback has the origin by which the provider knows this site.
        URI absoluteTarget =
                target.map(path -> resolve(callbackUri(request, client.provider()), path))
                        .orElse(null);
        try {
            return redirect(
                    client.logoutUri(session.idToken(), absoluteTarget)
                            .map(URI::toString)
                            .orElse(target.orElse("/")));
        } catch (IssuerException e) {
            return OidcLoginException.toResponse(e);
        }
    }

    private static @Nullable URI resolve(URI base, String path) {
        try {
            return base.resolve(new URI(path));
        } catch (URISyntaxException e) {
            return null;
        }
    }

    /** Returns the client of the named provider, or of the default one if the name is empty. */
    private OidcClient client(String requested) {
        Map<String, Object> configs = logins.providers(realm, OidcProvider.FIELD);
        String name = providerName(requested, configs);
        if (!configs.containsKey(name)) {
            throw new OidcLoginException(404, "Unknown identity provider");
        }
        var config =
                ConfigReader.at(
                        "realm " + realm,
                        "/info/" + OidcProvider.FIELD + "/" + name,
                        configs.get(name));
        return clients.get(realm, OidcProvider.read(name, config));
    }

    /** Returns the configured redirect URI, or derives one from the request URL. */
    private static URI callbackUri(HttpRequest request, OidcProvider provider) {
        if (!provider.redirectUri().isEmpty()) {
            return URI.create(provider.redirectUri());
        }
        String path = request.target().path();
        String base = request.target().origin() + path.substring(0, path.lastIndexOf(PATH_PREFIX));
        return URI.create(base + callbackPath(provider.name()));
    }

    private static String callbackPath(String provider) {
        return PATH_PREFIX + provider + "/callback";
    }

    /** Returns the path of a same-origin URI, or else empty, which prevents open redirects. */
    private static Optional<String> localPath(String uri, HttpRequest request) {
        String origin = request.target().origin();
        String path = uri.startsWith(origin + "/") ? uri.substring(origin.length()) : uri;
        boolean isLocal =
                path.startsWith("/")
                        && !path.startsWith("//")
                        && path.length() <= MAX_TARGET_LENGTH
                        && path.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '\\');
        return isLocal ? Optional.of(path) : Optional.empty();
    }

    /** Returns a query parameter, or an empty string if it is absent. */
    private static String parameter(HttpRequest request, String name) {
        return request.query().getOrDefault(name, List.of("")).get(0);
    }

    private static HttpResponse redirect(String uri) {
        return HttpResponse.of(303)
                .withHeader("location", uri)
                .withHeader("cache-control", "no-store");
    }
}
