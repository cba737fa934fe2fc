package io.patchbay.bridge.webhook;

import static io.patchbay.api.config.SettingsBinder.require;
import static io.patchbay.api.config.SettingsBinder.requireSecret;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.SendResult.Kind;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.support.http.UrlBuilder;

import java.util.Base64;
import java.util.List;
import java.util.Map;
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
        @Setting(key = "secret", secret = true)
                @Description(
                        "Key with which requests are signed: `whsec_` and at least 24 random bytes in Base64.")
                Optional<String> secret,
        @Setting(key = "connections", byDefault = "16", min = "1", max = "1000")
                @Description("Maximum number of concurrent requests.")
                int connections,
        @Setting(key = "statuses.*")
                @Description(
                        "Kind of failure for an HTTP status: `invalid`, `unavailable` or `failed`.")
                Map<String, String> statuses,
        ConnectionSettings connection) {
    static final String METHOD = "method";
    static final List<String> METHODS = List.of("POST", "PUT", "PATCH", "DELETE");

    private static final int MIN_KEY_BYTES = 24;
    private static final Map<String, Kind> KINDS =
            Map.of("invalid", Kind.INVALID, "unavailable", Kind.UNAVAILABLE, "failed", Kind.FAILED);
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
        requireSecret(
                secret.isEmpty() || decodeKey(secret.get()).length >= MIN_KEY_BYTES,
                "secret",
                "whsec_ and at least 24 bytes in Base64, as from 'openssl rand -base64 32'");
        statuses.forEach(
                (status, kind) -> {
                    String key = "statuses." + status;
                    require(
                            status.matches("[3-5][0-9][0-9]"),
                            key,
                            "a status from 300 to 599 as the key");
                    require(
                            KINDS.containsKey(kind),
                            key,
                            "'invalid', 'unavailable' or 'failed' instead of '" + kind + "'");
                });
    }

    Optional<byte[]> signingKey() {
        return secret.map(WebhookSettings::decodeKey);
    }

    /** Returns an empty array if the secret is malformed. */
    private static byte[] decodeKey(String secret) {
        try {
            return Base64.getDecoder()
                    .decode(secret.substring(secret.startsWith("whsec_") ? "whsec_".length() : 0));
        } catch (IllegalArgumentException e) {
            return new byte[0];
        }
    }

    /** Returns the kind of failure for a status other than 2xx. */
    Kind kindOf(int status) {
        Kind standard =
                switch (status) {
                    case 400, 413, 422 -> Kind.INVALID;
                    case 401, 407, 429, 502, 503, 504 -> Kind.UNAVAILABLE;
                    default -> Kind.FAILED;
                };
        return KINDS.getOrDefault(statuses.getOrDefault(Integer.toString(status), ""), standard);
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
