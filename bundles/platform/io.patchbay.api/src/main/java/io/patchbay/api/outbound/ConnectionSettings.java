package io.patchbay.api.outbound;

import static io.patchbay.api.config.SettingsBinder.require;
import static io.patchbay.api.config.SettingsBinder.requireSecret;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The settings that all connections to other systems share. They are {@linkplain #read read} from a
 * document, or are a component of a {@linkplain SettingsBinder settings record}. Immutable.
 *
 * <p>Relative paths start at the router's base directory. The values of {@code headers}, {@code
 * oauth} and {@code proxy} may contain {@linkplain Outbound#resolveSecrets secret references}. Both
 * give access to the node's files, so only administrators of the node may supply settings.
 */
public record ConnectionSettings(
        @Setting(key = CA_FILE)
                @Description("PEM file of the trusted CAs. If empty, those of the JVM are trusted.")
                Optional<Path> caFile,
        @Setting(key = CERTIFICATE_FILE) @Description("PEM file of the client certificate chain.")
                Optional<Path> certificateFile,
        @Setting(key = KEY_FILE) @Description("PEM file of the client certificate's private key.")
                Optional<Path> keyFile,
        @Setting(key = "headers.*", secret = true)
                @Description("Headers of every request, such as `Bearer $[secret:token]`.")
                Map<String, String> headers,
        OAuth oauth,
        @Setting(key = PROXY) @Description("HTTP proxy, as `http://[user:password@]host:port`.")
                Optional<String> proxy,
        @Setting(key = CONNECT_TIMEOUT, byDefault = "5s", min = "1ms")
                @Description("Timeout for connecting, including the TLS handshake.")
                Duration connectTimeout,
        @Setting(key = TIMEOUT, min = "1ms")
                @Description("Timeout of a request. If empty, the component's default applies.")
                Optional<Duration> timeout) {
    public static final String CA_FILE = "tls_ca_file";
    public static final String CERTIFICATE_FILE = "tls_certificate_file";
    public static final String KEY_FILE = "tls_key_file";
    public static final String HEADERS = "headers";
    public static final String OAUTH = "oauth";
    public static final String PROXY = "proxy";
    public static final String CONNECT_TIMEOUT = "connect_timeout";
    public static final String TIMEOUT = "timeout";

    /** The keys that {@link #read} reads. */
    public static final List<String> KEYS =
            List.of(
                    CA_FILE,
                    CERTIFICATE_FILE,
                    KEY_FILE,
                    HEADERS,
                    OAUTH,
                    PROXY,
                    CONNECT_TIMEOUT,
                    TIMEOUT);

    /** The keys, at any depth, whose values must not be displayed. */
    public static final Set<String> SECRET_KEYS = Set.of(HEADERS, "client_secret");

    private static final String REFERENCE = "$[";
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern HEADER_NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");
    private static final Pattern HEADER_VALUE = Pattern.compile("[\\t -~]*");
    private static final Pattern CONNECTION_HEADER =
            Pattern.compile("(?i)connection|content-length|transfer-encoding|upgrade");
    private static final Pattern PROXY_URL =
            Pattern.compile("http://(.*@)?([\\w.-]+|\\[[\\p{XDigit}:.]+]):[0-9]{1,5}/?");

    /** The settings of a document that has none of the keys. */
    public static final ConnectionSettings DEFAULTS = read(ConfigReader.of(Map.of()));

    /** The OAuth 2 client credentials grant (RFC 6749 section 4.4); unused without a token URL. */
    public record OAuth(
            @Setting(key = "oauth.token_url")
                    @Description("Token endpoint for the OAuth 2 client credentials grant.")
                    Optional<String> tokenUrl,
            @Setting(key = "oauth.client_id") @Description("Client ID at the token endpoint.")
                    Optional<String> clientId,
            @Setting(key = "oauth.client_secret", secret = true)
                    @Description("Client secret. If empty, the client certificate authenticates.")
                    Optional<String> clientSecret,
            @Setting(key = "oauth.scope") @Description("Space-separated scopes of the token.")
                    Optional<String> scope,
            @Setting(key = "oauth.audience") @Description("Audience of the token.")
                    Optional<String> audience) {
        public OAuth {
            boolean isUsed =
                    List.of(tokenUrl, clientId, clientSecret, scope, audience).stream()
                            .anyMatch(Optional::isPresent);
            requireSecret(
                    !isUsed || tokenUrl.filter(OAuth::isTokenUrl).isPresent(),
                    "oauth.token_url",
                    "an http:// or https:// URL without credentials");
            require(!isUsed || clientId.isPresent(), "oauth.client_id", "a client ID");
        }

        private static boolean isTokenUrl(String url) {
            try {
                return url.contains(REFERENCE)
                        || (url.matches("https?://[^/@]+(/.*)?") && new URI(url).getHost() != null);
            } catch (URISyntaxException e) {
                return false;
            }
        }

        public boolean isEnabled() {
            return tokenUrl.isPresent();
        }

        /** Omits the secret. */
        @Override
        public String toString() {
            return clientId.orElse("none");
        }
    }

    /** Validates the settings, except for the parts that are secret references. */
    public ConnectionSettings {
        require(
                certificateFile.isPresent() == keyFile.isPresent(),
                KEY_FILE,
                "both tls_certificate_file and tls_key_file, or neither");
        headers = Collections.unmodifiableMap(new TreeMap<>(headers));
        for (Map.Entry<String, String> header : headers.entrySet()) {
            String name = header.getKey();
            String key = HEADERS + "." + name;
            require(
                    HEADER_NAME.matcher(name).matches()
                            && !CONNECTION_HEADER.matcher(name).matches(),
                    key,
                    "the name of a header that does not control the connection");
            require(HEADER_VALUE.matcher(header.getValue()).matches(), key, "printable ASCII text");
            require(
                    !oauth.isEnabled() || !name.equalsIgnoreCase("authorization"),
                    key,
                    "either this header or oauth");
        }
        requireSecret(
                proxy.stream().allMatch(ConnectionSettings::isProxyUrl),
                PROXY,
                "a URL such as http://proxy.example.com:3128");
    }

    private static boolean isProxyUrl(String url) {
        return url.contains(REFERENCE) || PROXY_URL.matcher(url).matches();
    }

    /**
     * Reads the {@link #KEYS} of an object, which may have further keys. Reads no files.
     *
     * @throws ConfigException if a value is invalid
     */
    public static ConnectionSettings read(ConfigReader settings) {
        return SettingsBinder.bind(ConnectionSettings.class, settings);
    }

    /** Returns a copy that has the given timeout unless one is configured. */
    public ConnectionSettings withDefaultTimeout(Duration byDefault) {
        return new ConnectionSettings(
                caFile,
                certificateFile,
                keyFile,
                headers,
                oauth,
                proxy,
                connectTimeout,
                Optional.of(timeout.orElse(byDefault)));
    }

    /** Returns the timeout, which is ten seconds unless it is set. */
    public Duration timeoutOrDefault() {
        return timeout.orElse(DEFAULT_TIMEOUT);
    }

    /** Returns whether a CA or a client certificate is configured. */
    public boolean hasTlsFiles() {
        return caFile.isPresent() || certificateFile.isPresent();
    }

    /** Omits the values that may be secret. */
    @Override
    public String toString() {
        return "ConnectionSettings[caFile=%s, certificateFile=%s, headers=%s]"
                .formatted(caFile, certificateFile, headers.keySet());
    }
}
