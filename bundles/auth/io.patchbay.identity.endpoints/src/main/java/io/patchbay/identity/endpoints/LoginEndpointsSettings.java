package io.patchbay.identity.endpoints;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.support.http.CorsPolicy;
import io.patchbay.wamp.Uri;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The settings of the login endpoints of one realm. */
@SettingsFile(pid = LoginEndpointsComponent.PID, instances = SettingsFile.Instances.ZERO_OR_MORE)
@Description(
        "OAuth 2 or OpenID Connect endpoints for one realm. See"
                + " docs/guides/gateway-security.md.")
record LoginEndpointsSettings(
        @Setting(key = "realm") @Description("URI of the realm. Required.") Uri realm,
        @Setting(key = "type", byDefault = "oauth2")
                @Description("Login type: `oauth2`, `oidc`, or one that a plug-in provides.")
                String type,
        @Setting(key = "listener", byDefault = "public")
                @Description("HTTP listener that serves the endpoints.")
                String listener,
        @Setting(key = "base.path")
                @Description("Path prefix of the endpoints, such as `/auth`. Required.")
                String basePath,
        @Setting(key = "cors.origins")
                @Description(
                        "Comma-separated origins whose pages may call the endpoints. `*`"
                                + " allows all.")
                Set<String> corsOrigins,
        @Setting(key = "issuer")
                @Description(
                        "For `oauth2`, the public URL of the base path. If empty, it is"
                                + " derived from the request.")
                Optional<String> issuer,
        @Setting(key = "resources")
                @Description(
                        "For `oauth2`, comma-separated URLs that clients may name as `resource`,"
                                + " besides those at the issuer's origin.")
                List<String> resources) {

    LoginEndpointsSettings {
        require(
                basePath.startsWith("/") && !basePath.endsWith("/"),
                "base.path",
                "a path like /auth");
    }

    List<CorsPolicy> cors() {
        if (corsOrigins.isEmpty()) {
            return List.of();
        }
        return List.of(
                new CorsPolicy(
                        corsOrigins,
                        false,
                        CorsPolicy.DEFAULT_HEADERS,
                        CorsPolicy.DEFAULT_MAX_AGE_SECONDS));
    }

    /** Returns the equivalent {@code security} object of an API specification. */
    Map<String, Object> security() {
        var security = new HashMap<String, Object>();
        issuer.ifPresent(url -> security.put("issuer", url));
        if (!resources.isEmpty()) {
            security.put("resources", resources);
        }
        return security;
    }
}
