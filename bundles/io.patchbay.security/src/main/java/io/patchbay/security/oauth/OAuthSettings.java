package io.patchbay.security.oauth;

/**
 * The settings for issuing OAuth 2 tokens.
 *
 * @param accessLifetimeS the access token lifetime, in seconds
 * @param refreshLifetimeS the refresh token lifetime, in seconds
 * @param maxGrantsPerUser the maximum number of a user's grants that have a refresh token
 * @param maxTokensPerClient the maximum number of a client's concurrent {@code client_credentials}
 *     tokens, which have no refresh token
 */
public record OAuthSettings(
        int accessLifetimeS, int refreshLifetimeS, int maxGrantsPerUser, int maxTokensPerClient) {}
