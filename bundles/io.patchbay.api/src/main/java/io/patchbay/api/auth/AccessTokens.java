package io.patchbay.api.auth;

import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Issues tokens of OAuth 2 (RFC 6749) for users of realms. Whoever asks has made sure before that
 * the user, and the client, is who it says. A service. Any thread; nothing blocks.
 */
@ProviderType
public interface AccessTokens {
    /**
     * Tokens for a user at a client, in the place of those that it has there; empty if it is none.
     */
    CompletionStage<Optional<Granted>> grant(Uri realm, Grant grant);

    /**
     * New tokens for a refresh token of that client, which is good only once. Empty if it is not
     * good; one that was used before ends what it was given for.
     */
    CompletionStage<Optional<Granted>> refresh(Uri realm, String client, String refreshToken);

    /** A token of that client ends, be it for access or refresh, and so do those with it. */
    CompletionStage<Void> revoke(Uri realm, String client, String token);

    /**
     * A code for which a client gets what was granted, once and within a minute (section 4.1).
     * Empty if the user is none.
     */
    CompletionStage<Optional<String>> code(Uri realm, Grant grant, CodeTerms terms);

    /**
     * The tokens for a code of that client. Empty if it is not good; one that was used before ends
     * what it was given for.
     *
     * @param redirectUri to which it was sent
     * @param verifier whose hash the terms have
     */
    CompletionStage<Optional<Granted>> redeem(
            Uri realm, String client, String code, String redirectUri, String verifier);

    /** What a token says, as RFC 7662 names it; empty if it is not good now. */
    Optional<Map<String, Object>> describe(Uri realm, String token);

    /** What tokens of the realm are signed by: JSON Web Keys (RFC 7517), without their secrets. */
    List<Map<String, Object>> keys(Uri realm);

    /** What a user is here; empty if there is none who is enabled. */
    Optional<Party> party(Uri realm, String username);

    /**
     * Returns the OAuth 2 attributes of an authenticated user; empty if the account was disabled,
     * deleted or replaced.
     */
    Optional<Party> party(Uri realm, Identity user);

    /**
     * What a user is to OAuth 2.
     *
     * @param isClient whether it is a program that asks for tokens: of the group {@code
     *     api_clients}
     * @param isOwner whether clients get tokens for it: of the group {@code resource_owners}
     * @param redirectUris where a client has its users sent back to: {@code redirect_uris} of its
     *     {@code meta}
     */
    record Party(boolean isClient, boolean isOwner, List<String> redirectUris) {}

    /**
     * What a client must know to get something for a code.
     *
     * @param redirectUri to which the code is sent
     * @param challenge {@code code_challenge} of the method {@code S256} (RFC 7636)
     */
    record CodeTerms(String redirectUri, String challenge) {}

    /**
     * What tokens are for. A user has them once for each client and device.
     *
     * @param user the identity of the session that authenticated the user. The tokens are limited
     *     to its roles; none are issued if the account or its credentials have changed since
     * @param client the user that is the client
     * @param device the client's device; empty for none
     * @param isRefreshable whether there is a refresh token
     */
    record Grant(Identity user, String client, String device, boolean isRefreshable) {}

    /**
     * What a client gets.
     *
     * @param accessToken is a secret
     * @param lifetimeS of the access token, in seconds
     * @param refreshToken is a secret; empty if there is none
     * @param scope the roles of the user, parted by commas
     */
    record Granted(
            String accessToken, long lifetimeS, Optional<String> refreshToken, String scope) {
        /** Without the tokens. */
        @Override
        public String toString() {
            return "Granted[" + lifetimeS + " s]";
        }
    }
}
