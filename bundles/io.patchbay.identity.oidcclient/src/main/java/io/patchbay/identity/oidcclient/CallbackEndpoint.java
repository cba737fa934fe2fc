package io.patchbay.identity.oidcclient;

import static io.patchbay.identity.oidcclient.OidcHttpMessages.parameter;
import static io.patchbay.identity.oidcclient.OidcHttpMessages.redirect;
import static io.patchbay.identity.oidcclient.OidcHttpMessages.secretEquals;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.jwt.IssuerMetadata;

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
record CallbackEndpoint(OidcProviders providers, LoginCookies cookies, OidcClient client) {

    CompletionStage<HttpResponse> completeLogin(HttpRequest request) {
        PendingLogin pending = cookies.pending(request).orElse(null);
        if (pending == null || !matchesPendingLogin(request, pending)) {
            throw new OidcLoginException(403, "The login state is missing, invalid or expired");
        }
        if (!parameter(request, "error").isEmpty()) {
            throw new OidcLoginException(403, "The identity provider denied the login");
        }
        OidcProvider provider = providers.get(pending.provider());
        return client.metadata(provider)
                .thenCompose(metadata -> fetchClaims(request, provider, pending, metadata))
                .thenCompose(claims -> issueTicket(request, provider, pending.target(), claims));
    }

    private static boolean matchesPendingLogin(HttpRequest request, PendingLogin login) {
        return request.method().equals("GET")
                && request.path().endsWith(LoginRedirectEndpoint.callbackPath(login.provider()))
                && secretEquals(login.state(), parameter(request, "state"));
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
                        "code", parameter(request, "code"),
                        "redirect_uri", LoginRedirectEndpoint.callbackUri(request, provider),
                        "code_verifier", pending.verifier());
        return client.post(metadata.endpoint("token_endpoint"), provider, fields)
                .thenCompose(tokens -> readClaims(provider, metadata, tokens, pending.nonce()));
    }

    private CompletionStage<Map<String, Object>> readClaims(
            OidcProvider provider,
            IssuerMetadata metadata,
            Map<String, Object> tokens,
            String nonce) {
        String accessToken = String.valueOf(tokens.get("access_token"));
        return client.validateIdToken(provider, String.valueOf(tokens.get("id_token")), nonce)
                .thenCompose(claims -> withUserInfo(provider, metadata, accessToken, claims));
    }

    private CompletionStage<Map<String, Object>> withUserInfo(
            OidcProvider provider,
            IssuerMetadata metadata,
            String token,
            Map<String, Object> claims) {
        boolean hasRoleClaim = provider.roleClaims().stream().anyMatch(claims::containsKey);
        if (hasRoleClaim || !metadata.has("userinfo_endpoint")) {
            return CompletableFuture.completedStage(claims);
        }

        return client.get(metadata.endpoint("userinfo_endpoint"), provider, token)
                .thenApply(userInfo -> merge(claims, userInfo));
    }

    private static Map<String, Object> merge(
            Map<String, Object> claims, Map<String, Object> userInfo) {
        if (!Objects.equals(claims.get("sub"), userInfo.get("sub"))) {
            throw new OidcLoginException(
                    502, "The 'sub' claim in the UserInfo response does not match the ID token");
        }
        var merged = new LinkedHashMap<>(userInfo);
        merged.putAll(claims);
        return merged;
    }

    /**
     * Issues a ticket with the roles asserted by the provider. Without a role claim, the subject
     * must be linked to a user of the realm.
     */
    private CompletionStage<HttpResponse> issueTicket(
            HttpRequest request, OidcProvider provider, String target, Map<String, Object> claims) {
        Optional<List<String>> roles = provider.roles(claims);
        if (roles.filter(List::isEmpty).isPresent()) {
            throw noAccount();
        }
        String issuer = provider.issuer().toString();
        String subject = String.valueOf(claims.get("sub"));
        long lifetimeS = provider.ticketLifetimeS();
        HttpResponse redirect = redirect(target);
        return providers
                .logins()
                .issueTicket(providers.realm(), issuer, subject, roles.orElse(List.of()), lifetimeS)
                .thenApply(ticket -> ticket.orElseThrow(CallbackEndpoint::noAccount))
                .thenApply(ticket -> cookies.setTicket(redirect, request, provider, ticket));
    }

    private static OidcLoginException noAccount() {
        return new OidcLoginException(403, "You have no account or role in this realm");
    }
}
