package io.patchbay.security.oauth;

/**
 * The settings for issuing OAuth 2 tokens.
 *
 * @param accessLifetimeS the access token lifetime, in seconds
 * @param refreshLifetimeS the refresh token lifetime, in seconds
 * @param maxGrantsPerUser the maximum number of client and device pairs for which a user may have
 *     tokens
 */
public record OAuthSettings(int accessLifetimeS, int refreshLifetimeS, int maxGrantsPerUser) {}
