package io.patchbay.mcp;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.api.http.AllowedOrigins;
import io.patchbay.wamp.Uri;

import java.net.URI;
import java.time.Duration;
import java.util.List;

/** The settings of one MCP endpoint. */
@SettingsFile(pid = McpComponent.PID, instances = SettingsFile.Instances.ZERO_OR_MORE)
@Description("One Model Context Protocol endpoint. See docs/guides/mcp.md.")
record McpSettings(
        @Setting(key = "realm") @Description("URI of the realm. Required.") Uri realm,
        @Setting(key = "url")
                @Description(
                        "URL with which clients reach the endpoint, such as"
                                + " `https://example.com/mcp`. Its path is served. Required.")
                URI url,
        @Setting(key = "listener", byDefault = "public")
                @Description("HTTP listener that serves the endpoint.")
                String listener,
        @Setting(key = "authorization.servers")
                @Description("Comma-separated issuer URLs from which clients get tokens. Required.")
                List<URI> authorizationServers,
        @Setting(key = "audience")
                @Description(
                        "Comma-separated values, one of which a token's `aud` claim must contain."
                                + " If empty, they are `url` and `realm`.")
                List<String> audiences,
        @Setting(key = "scopes")
                @Description("Comma-separated scopes that clients are told to request.")
                List<String> scopes,
        AllowedOrigins origins,
        @Setting(key = "args.key", byDefault = "@args")
                @Description(
                        "Member of a tool's arguments and results that holds the positional ones."
                                + " Some models accept only letters, digits and `_`.")
                String argsKey,
        @Setting(key = "call.timeout", byDefault = "1m", min = "1s", max = "1d")
                @Description("Timeout of a tool call.")
                Duration callTimeout,
        @Setting(key = "request.limit", byDefault = "1MiB", min = "1KiB", max = "16MiB")
                @Description("Size of a request body.")
                int requestLimit,
        @Setting(key = "sessions.max", byDefault = "1000", min = "1")
                @Description("Sessions on one node. A further one replaces the longest idle one.")
                int maxSessions,
        @Setting(key = "user.sessions.max", byDefault = "16", min = "1")
                @Description("Sessions of one user on one node, with the same rule.")
                int maxUserSessions,
        @Setting(key = "session.idle.timeout", byDefault = "30m", min = "1s")
                @Description("Time after which a session without a request or open stream ends.")
                Duration idleTimeout) {

    McpSettings {
        require(
                isHttpUrl(url) && url.getRawPath().matches("(/[\\w~-][\\w.~-]*)+"),
                "url",
                "a URL like https://example.com/mcp, without query and trailing slash");
        require(
                !authorizationServers.isEmpty()
                        && authorizationServers.stream().allMatch(McpSettings::isHttpUrl),
                "authorization.servers",
                "one or more URLs like https://example.com/auth");
        require(
                scopes.stream().allMatch(scope -> scope.matches("[!#-\\[\\]-~]+")),
                "scopes",
                "names without spaces, quotes and backslashes");
        require(argsKey.matches("[@\\w.-]+"), "args.key", "a name like @args or _args");
        audiences = audiences.isEmpty() ? List.of(url.toString(), realm.toString()) : audiences;
    }

    private static boolean isHttpUrl(URI url) {
        return url.toString().matches("https?://[^/?#@]+(/[^?#]*)?");
    }
}
