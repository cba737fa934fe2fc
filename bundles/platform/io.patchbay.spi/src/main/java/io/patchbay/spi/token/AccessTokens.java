package io.patchbay.spi.token;

import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ProviderType;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * An OSGi service that issues OAuth 2 tokens (RFC 6749) for the users of a realm. The caller must
 * authenticate the user and the client first.
 *
 * <p>Thread-safe and non-blocking. In a cluster, a method that takes a token or code waits briefly
 * for a grant that is in transit from another node, and then fails with {@code
 * wamp.error.unavailable}.
 */
@ProviderType
public interface AccessTokens {
    /**
     * Issues tokens for a user and client. If the grant names a device, they replace the tokens of
     * the same user, client and device. Otherwise earlier tokens stay valid, up to a configured
     * number.
     *
     * @return the tokens, or empty if there is no such user. Fails with {@link
     *     InvalidScopeException} if the user has none of the requested scopes
     */
    CompletionStage<Optional<TokenResponse>> grant(Uri realm, Grant grant);

    /**
     * Exchanges a client's refresh token for new tokens. The exchange can be repeated for one
     * minute, on any node, until the new refresh token is used. Any other reuse revokes the grant.
     *
     * @param options the scopes narrow only the new access token, not the grant
     * @return the new tokens, or empty if the refresh token is invalid. Fails with {@link
     *     InvalidScopeException}, without using up the refresh token, if the grant has none of the
     *     requested scopes
     */
    CompletionStage<Optional<TokenResponse>> refresh(
            Uri realm, String client, String refreshToken, TokenOptions options);

    /** Refreshes the tokens with the issuer and scopes of their grant. */
    default CompletionStage<Optional<TokenResponse>> refresh(
            Uri realm, String client, String refreshToken) {
        return refresh(realm, client, refreshToken, TokenOptions.DEFAULT);
    }

    /**
     * Revokes a client's access or refresh token, together with the other tokens of the same grant.
     */
    CompletionStage<Void> revoke(Uri realm, String client, String token);

    /**
     * Issues a single-use authorization code that is valid for one minute (RFC 6749 section 4.1).
     *
     * @return the code, or empty if there is no such user
     */
    CompletionStage<Optional<String>> issueCode(Uri realm, Grant grant, CodeBinding binding);

    /**
     * Exchanges a client's authorization code for tokens. Reusing a code revokes its grant.
     *
     * @param redirectUri the URI to which the code was sent
     * @param verifier the PKCE code verifier, whose hash must match the challenge bound to the code
     * @return the tokens, or empty if the code is invalid
     */
    CompletionStage<Optional<TokenResponse>> redeemCode(
            Uri realm, String client, String code, String redirectUri, String verifier);

    /**
     * Returns the claims of a token, with the field names of RFC 7662, or empty if the token is not
     * active.
     */
    CompletionStage<Optional<Map<String, Object>>> introspect(Uri realm, String token);

    /** Returns the realm's public signing keys as JSON Web Keys (RFC 7517). */
    List<Map<String, Object>> jwks(Uri realm);

    /**
     * Returns the OAuth 2 attributes of a user, or empty if the user does not exist or is disabled.
     */
    Optional<AccountInfo> accountInfo(Uri realm, String username);

    /**
     * Returns the OAuth 2 attributes of an authenticated user; empty if the account was disabled,
     * deleted or replaced.
     */
    Optional<AccountInfo> accountInfo(Uri realm, Identity user);

    /**
     * The OAuth 2 attributes of a user.
     *
     * @param username the canonical username, which an alias resolves to
     * @param isClient whether the user is an OAuth client (group {@code api_clients})
     * @param isPublic whether the client may omit its secret (RFC 6749, section 2.1), because its
     *     {@code meta} sets {@code token_endpoint_auth_method} to {@code none}
     * @param isOwner whether the user is a resource owner (group {@code resource_owners})
     * @param redirectUris the client's registered redirect URIs, from {@code redirect_uris} in its
     *     {@code meta}
     */
    record AccountInfo(
            String username,
            boolean isClient,
            boolean isPublic,
            boolean isOwner,
            List<String> redirectUris) {}

    /**
     * The values to which an authorization code is bound, checked when it is redeemed.
     *
     * @param redirectUri the URI to which the code is sent
     * @param challenge the PKCE {@code code_challenge} for the method {@code S256} (RFC 7636)
     */
    record CodeBinding(String redirectUri, String challenge) {}

    /**
     * The subject of a token grant.
     *
     * @param user the identity of the session that authenticated the user. The tokens are limited
     *     to its roles; none are issued if the account or its credentials have changed since
     * @param client the username of the client
     * @param device the client's device; empty for none
     * @param isRefreshable whether a refresh token is issued
     */
    record Grant(
            Identity user,
            String client,
            String device,
            boolean isRefreshable,
            TokenOptions options) {
        /** Creates a grant for all roles of the user. */
        public Grant(Identity user, String client, String device, boolean isRefreshable) {
            this(user, client, device, isRefreshable, TokenOptions.DEFAULT);
        }
    }

    /**
     * The properties that a request selects for its tokens.
     *
     * @param issuer the {@code iss} claim. If empty, a refresh keeps the previous issuer and a new
     *     grant uses the realm URI
     * @param scopes the names of the groups to which the tokens are limited; empty for no limit.
     *     Groups that the user is not a member of are omitted
     */
    record TokenOptions(String issuer, List<String> scopes) {
        /** The default issuer and no limit. */
        public static final TokenOptions DEFAULT = new TokenOptions("", List.of());

        public TokenOptions {
            scopes = List.copyOf(scopes);
        }
    }

    /** Indicates that none of the requested scopes can be granted. */
    final class InvalidScopeException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public InvalidScopeException() {
            super("none of the requested scopes can be granted");
        }
    }

    /**
     * The tokens issued to a client.
     *
     * @param accessToken the access token; must be kept secret
     * @param lifetimeS the lifetime of the access token in seconds
     * @param refreshToken the refresh token, if any; must be kept secret
     * @param scope the roles of the access token, separated by spaces
     */
    record TokenResponse(
            String accessToken, long lifetimeS, Optional<String> refreshToken, String scope) {
        /** Returns the fields of a successful token response (RFC 6749, section 5.1). */
        public Map<String, Object> toJson() {
            var json = new LinkedHashMap<String, Object>();
            json.put("token_type", "bearer");
            json.put("access_token", accessToken);
            json.put("expires_in", lifetimeS);
            json.put("scope", scope);
            refreshToken.ifPresent(token -> json.put("refresh_token", token));
            return json;
        }

        /** Returns a description that omits the tokens. */
        @Override
        public String toString() {
            return "TokenResponse[" + lifetimeS + " s]";
        }
    }
}
