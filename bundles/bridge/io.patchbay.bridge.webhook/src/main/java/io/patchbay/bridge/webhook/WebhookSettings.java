package io.patchbay.bridge.webhook;

import static io.patchbay.api.config.SettingsBinder.require;
import static io.patchbay.api.config.SettingsBinder.requireSecret;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.support.http.UrlBuilder;

import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The settings of a webhook link. The credentials of the URL are moved to a header. */
record WebhookSettings(
        @Setting(key = "url")
                @Description(
                        "Base URL, to which the topic of a mapping is appended. A user and password in it are sent as Basic credentials.")
                String url,
        @Setting(
                        key = WebhookSettings.METHOD,
                        byDefault = "POST",
                        choices = {"POST", "PUT", "PATCH", "DELETE"})
                @Description("HTTP method.")
                String method,
        @Setting(key = "secret", secret = true) @Description("Key with which requests are signed.")
                Optional<String> secret,
        @Setting(key = "connections", byDefault = "16", min = "1", max = "1000")
                @Description("Maximum number of concurrent requests.")
                int connections,
        ConnectionSettings connection) {
    static final String METHOD = "method";
    static final List<String> METHODS = List.of("POST", "PUT", "PATCH", "DELETE");

    private static final Pattern CREDENTIALS =
            Pattern.compile("(https?://)((?:[^/?#@%]|%\\p{XDigit}{2})++)@");

    /** The options of a mapping. */
    record SinkOptions(
            @Setting(
                            key = METHOD,
                            choices = {"POST", "PUT", "PATCH", "DELETE"})
                    @Description("HTTP method. If empty, that of the link.")
                    Optional<String> method) {}

    WebhookSettings {
        Matcher credentials = CREDENTIALS.matcher(url);
        if (credentials.lookingAt()) {
            connection = withBasicAuth(connection, credentials.group(2));
            url = credentials.group(1) + url.substring(credentials.end());
        }
        require(
                UrlBuilder.isValid(url),
                "url",
                "a URL that starts with http:// or https:// and has a host, but no fragment");
    }

    /** Moves the credentials of a URL to a header (RFC 7617). */
    private static ConnectionSettings withBasicAuth(ConnectionSettings settings, String userInfo) {
        var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(settings.headers());
        requireSecret(
                !settings.oauth().isEnabled() && !headers.containsKey("authorization"),
                "url",
                "no credentials beside oauth or an authorization header");
        String pair = PercentEncoding.decode(userInfo.contains(":") ? userInfo : userInfo + ":");
        headers.put(
                "authorization",
                "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
        return new ConnectionSettings(
                settings.caFile(),
                settings.certificateFile(),
                settings.keyFile(),
                headers,
                settings.oauth(),
                settings.proxy(),
                settings.connectTimeout(),
                settings.timeout());
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return method + " webhook";
    }
}
