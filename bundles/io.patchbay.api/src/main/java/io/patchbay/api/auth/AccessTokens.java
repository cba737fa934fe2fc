package io.patchbay.api.auth;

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
 * <p>Thread-safe and non-blocking.
 */
@ProviderType
public interface AccessTokens {
    /**
     * Issues tokens for a user and client. If the grant names a device, they replace the tokens of
     * the same user, client and device. Otherwise earlier tokens stay valid, up to a configured
     * number.
     *
     * @return the tokens, or empty if there is no such user
     */
    CompletionStage<Optional<TokenResponse>> grant(Uri realm, Grant grant);

    /**
     * Exchanges a client's single-use refresh token for new tokens. Reusing a refresh token revokes
     * its grant.
     *
     * @return the new tokens, or empty if the refresh token is invalid
     */
    CompletionStage<Optional<TokenResponse>> refresh(Uri realm, String client, String refreshToken);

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
    Optional<Map<String, Object>> introspect(Uri realm, String token);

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
     * @param isClient whether the user is an OAuth client (group {@code api_clients})
     * @param isOwner whether the user is a resource owner (group {@code resource_owners})
     * @param redirectUris the client's registered redirect URIs, from {@code redirect_uris} in its
     *     {@code meta}
     */
    record AccountInfo(boolean isClient, boolean isOwner, List<String> redirectUris) {}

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
    record Grant(Identity user, String client, String device, boolean isRefreshable) {}

    /**
     * The tokens issued to a client.
     *
     * @param accessToken the access token; must be kept secret
     * @param lifetimeS the lifetime of the access token in seconds
     * @param refreshToken the refresh token, if any; must be kept secret
     * @param scope the user's roles, separated by commas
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
