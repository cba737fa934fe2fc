package io.patchbay.identity.oidcclient;

import io.patchbay.api.auth.FederatedLogins;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.jwt.IssuerMetadata;
import io.patchbay.wamp.Uri;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The redirection endpoint that receives the identity provider's authentication response (OpenID
 * Connect Core, section 3.1.2.5). Thread-safe.
 */
record CallbackEndpoint(
        Uri realm,
        FederatedLogins logins,
        OidcProviders providers,
        LoginCookies cookies,
        OidcClient client)
        implements HttpHandler {

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return OidcLoginException.withErrorHandling(this::completeLogin).handle(request);
    }

    private CompletionStage<HttpResponse> completeLogin(HttpRequest request) {
        PendingLogin pending =
                cookies.pending(request)
                        .filter(login -> matchesPendingLogin(request, login))
                        .orElseThrow(
                                () ->
                                        new OidcLoginException(
                                                403,
                                                "The login state is missing, invalid or expired"));
        if (!LoginRedirectEndpoint.parameter(request, "error").isEmpty()) {
            throw new OidcLoginException(403, "The identity provider denied the login");
        }
        OidcProvider provider = providers.get(pending.provider());
        return client.metadata(provider)
                .thenCompose(metadata -> fetchClaims(request, provider, pending, metadata))
                .thenCompose(claims -> issueTicket(request, provider, pending, claims));
    }

    private static boolean matchesPendingLogin(HttpRequest request, PendingLogin login) {
        return request.method().equals("GET")
                && request.path()
                        .endsWith(
                                LoginRedirectEndpoint.PATH_PREFIX + login.provider() + "/callback")
                && MessageDigest.isEqual(
                        login.state().getBytes(StandardCharsets.UTF_8),
                        LoginRedirectEndpoint.parameter(request, "state")
                                .getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Redeems the authorization code and returns the claims from the ID token and, if needed, the
     * UserInfo endpoint.
     */
    private CompletionStage<Map<String, Object>> fetchClaims(
            HttpRequest request,
            OidcProvider provider,
            PendingLogin pending,
            IssuerMetadata metadata) {
        var fields =
                Map.of(
                        "grant_type", "authorization_code",
                        "code", LoginRedirectEndpoint.parameter(request, "code"),
                        "redirect_uri", LoginRedirectEndpoint.callbackUri(request, provider),
                        "code_verifier", pending.verifier());
        return client.post(metadata.endpoint("token_endpoint"), provider, fields)
                .thenCompose(
                        tokens -> {
                            String idToken = String.valueOf(tokens.get("id_token"));
                            return client.validateIdToken(provider, idToken, pending.nonce())
                                    .thenCompose(
                                            claims ->
                                                    withUserInfo(
                                                            provider, metadata, tokens, claims));
                        });
    }

    private CompletionStage<Map<String, Object>> withUserInfo(
            OidcProvider provider,
            IssuerMetadata metadata,
            Map<String, Object> tokens,
            Map<String, Object> claims) {
        boolean hasRequiredClaims =
                claims.containsKey(provider.authidClaim())
                        && provider.roleClaims().stream().anyMatch(claims::containsKey);
        if (hasRequiredClaims || !metadata.has("userinfo_endpoint")) {
            return CompletableFuture.completedStage(claims);
        }
        String token = String.valueOf(tokens.get("access_token"));
        return client.get(metadata.endpoint("userinfo_endpoint"), provider, token)
                .thenApply(
                        userInfo -> {
                            if (!Objects.equals(claims.get("sub"), userInfo.get("sub"))) {
                                throw new OidcLoginException(
                                        502,
                                        "The 'sub' claim in the UserInfo response does"
                                                + " not match the ID token");
                            }
                            var merged = new LinkedHashMap<>(userInfo);
                            merged.putAll(claims);
                            return merged;
                        });
    }

    /**
     * Issues a ticket with the roles asserted by the provider. Without a role claim, the subject
     * must be a user of the realm.
     */
    private CompletionStage<HttpResponse> issueTicket(
            HttpRequest request,
            OidcProvider provider,
            PendingLogin pending,
            Map<String, Object> claims) {
        Optional<List<String>> roles = provider.roles(claims);
        if (roles.filter(List::isEmpty).isPresent()) {
            throw noAccount();
        }
        return logins.issueTicket(
                        realm,
                        provider.authid(claims),
                        roles.orElse(List.of()),
                        provider.ticketLifetimeS())
                .thenApply(ticket -> ticket.orElseThrow(CallbackEndpoint::noAccount))
                .thenApply(
                        ticket ->
                                cookies.setTicket(
                                        LoginRedirectEndpoint.redirect(pending.target()),
                                        request,
                                        provider,
                                        ticket));
    }

    private static OidcLoginException noAccount() {
        return new OidcLoginException(403, "You have no account or role in this realm");
    }
}
