package io.patchbay.auth.oauth2;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;

import java.time.Duration;

/** The settings for issuing OAuth 2 tokens. */
@SettingsFile(pid = OAuthSettings.PID)
@Description("OAuth 2 tokens. See docs/guides/authentication.md.")
record OAuthSettings(
        @Setting(key = "oauth2.access.lifetime", byDefault = "15m", min = "1s", max = "115d")
                @Description("Access token lifetime.")
                Duration accessLifetime,
        @Setting(key = "oauth2.refresh.lifetime", byDefault = "30d", min = "1s", max = "115d")
                @Description("Refresh token lifetime.")
                Duration refreshLifetime,
        @Setting(key = "oauth2.grants.per.user.max", byDefault = "25", min = "1", max = "10000000")
                @Description(
                        "Maximum number of grants with a refresh token per user. At the limit,"
                                + " the oldest grant of the client with the most grants is revoked.")
                int maxGrantsPerUser,
        @Setting(
                        key = "oauth2.tokens.per.client.max",
                        byDefault = "1000",
                        min = "1",
                        max = "10000000")
                @Description(
                        "Maximum number of valid `client_credentials` tokens per client. At the"
                                + " limit, the oldest is revoked.")
                int maxTokensPerClient) {

    static final String PID = "io.patchbay.auth.oauth2";
}
