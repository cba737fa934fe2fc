package io.patchbay.http.server;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.http.message.AllowedHosts;
import io.patchbay.http.message.ForwardedHeaders;
import io.patchbay.net.ListenerSettings;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The validated configuration of an HTTP listener.
 *
 * @param bodyMemoryLimitBytes the memory limit for the buffered request bodies of all connections
 * @param headers the headers added to every response that does not set them
 */
record HttpSettings(
        ListenerSettings listener,
        HttpLimits limits,
        long bodyMemoryLimitBytes,
        ForwardedHeaders forwardedHeaders,
        AllowedHosts allowedHosts,
        Map<String, String> headers) {

    private static final int MIN_BYTES = 128;
    private static final int MAX_HEADERS = 1000;

    /**
     * Parses and validates the settings.
     *
     * @throws ConfigException if a value is invalid
     */
    static HttpSettings of(Map<String, Object> properties) {
        ConfigReader settings =
                ComponentConfig.read(HttpListener.PID, HttpListener.Config.class, properties);

        HttpLimits limits = limits(settings);
        ListenerSettings listener = ListenerSettings.of("http-" + name(properties), settings);
        boolean useRfc7239 =
                settings.getChoice("proxy.headers", "x-forwarded", "forwarded").equals("forwarded");
        return new HttpSettings(
                limits.streamsMax() == 0
                        ? listener
                        : listener.withAlpnProtocols(ProtocolNegotiator.ALPN_PROTOCOLS),
                limits,
                settings.getLong("body.memory.limit.bytes", 0, Long.MAX_VALUE),
                new ForwardedHeaders(listener.proxies(), useRfc7239),
                AllowedHosts.of(settings, "allowed.hosts"),
                headers(settings, listener.tls().isPresent()));
    }

    /** Returns the listener name, which is derived from the name of the configuration file. */
    static String name(Map<String, Object> properties) {
        return ComponentConfig.instanceName(HttpListener.PID, properties);
    }

    private static HttpLimits limits(ConfigReader settings) {
        return new HttpLimits(
                settings.getInt("url.limit.bytes", MIN_BYTES, 1 << 20),
                settings.getInt("header.limit.bytes", MIN_BYTES, 1 << 20),
                settings.getInt("headers.max", 1, MAX_HEADERS),
                settings.getInt("body.limit.bytes", 0, 1 << 30),
                settings.getInt("requests.max", 0, Integer.MAX_VALUE),
                settings.getInt("http2.streams.max", 0, 10_000),
                settings.getInt("compression.min.bytes", 0, 1 << 30),
                settings.getMillis("request.timeout.ms", 1),
                settings.getMillis("response.timeout.ms", 1),
                settings.getMillis("idle.timeout.ms", 1));
    }

    private static Map<String, String> headers(ConfigReader settings, boolean overTls) {
        var headers = new LinkedHashMap<String, String>();
        headers.put("x-content-type-options", "nosniff");
        for (String name : List.of("x-frame-options", "content-security-policy", "server")) {
            String value = settings.getString("header." + name.replace('-', '.'));
            if (value.chars().anyMatch(c -> c < ' ' || c > '~')) {
                throw settings.invalid("header." + name.replace('-', '.'), "printable ASCII");
            }
            if (!value.isEmpty()) {
                headers.put(name, value);
            }
        }
        int seconds = settings.getInt("header.strict.transport.security.s", 0, Integer.MAX_VALUE);
        if (overTls && seconds > 0) {
            headers.put("strict-transport-security", "max-age=" + seconds);
        }
        return headers;
    }
}
