package io.patchbay.auth.jwt;

import io.patchbay.api.config.ConfigReader;

import java.net.InetAddress;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The validated configuration of a JWT issuer.
 *
 * @param jwksUrl the JWKS URL; empty to use OpenID Connect Discovery
 * @param insecure whether plain HTTP is allowed for non-loopback hosts
 * @param audiences the accepted audiences; a token must name at least one
 * @param rolesClaim the dot-separated path of the roles claim; empty for none
 * @param rolesMap roles by claim value; empty to use the claim values as roles
 * @param jwksCacheTtlS the time to live of the JWKS cache, in seconds
 * @param jwksRateLimitS the rate limit interval for JWKS fetches, in seconds
 */
record IssuerSettings(
        String issuer,
        String jwksUrl,
        boolean insecure,
        Set<String> audiences,
        Set<String> realms,
        Set<String> algorithms,
        String authidClaim,
        String rolesClaim,
        Map<String, String> rolesMap,
        int clockSkewS,
        int jwksCacheTtlS,
        int jwksRateLimitS,
        int fetchTimeoutMs) {
    /** Asymmetric algorithms only: with a shared secret, any verifier could also forge tokens. */
    private static final List<String> SUPPORTED_ALGORITHMS =
            List.of(
                    "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512",
                    "EdDSA", "Ed25519");

    private static final int MAX_DURATION_S = 86_400;
    private static final int MAX_TIMEOUT_MS = 60_000;

    /**
     * Parses and validates the settings.
     *
     * @throws io.patchbay.api.config.ConfigException if a value is invalid
     */
    static IssuerSettings of(ConfigReader settings) {
        return new IssuerSettings(
                requiredString(settings, "issuer", "the value of the iss claim"),
                url(settings),
                settings.getBoolean("jwks.insecure"),
                requiredSet(settings, "audience", "one or more values of the aud claim"),
                realms(settings),
                algorithms(settings),
                requiredString(settings, "authid.claim", "the name of a claim"),
                settings.getString("roles.claim"),
                rolesMap(settings),
                settings.getInt("clock.skew.s", 0, 600),
                settings.getInt("jwks.cache.ttl.s", 1, MAX_DURATION_S),
                rateLimitInterval(settings),
                settings.getInt("fetch.timeout.ms", 1, MAX_TIMEOUT_MS));
    }

    private static int rateLimitInterval(ConfigReader settings) {
        int intervalS = settings.getInt("jwks.rate.limit.interval.s", 1, MAX_DURATION_S);
        if (intervalS >= settings.getInt("jwks.cache.ttl.s", 1, MAX_DURATION_S)) {
            throw settings.invalid("jwks.rate.limit.interval.s", "less than jwks.cache.ttl.s");
        }
        return intervalS;
    }

    private static String requiredString(ConfigReader settings, String key, String expected) {
        if (settings.getString(key).isEmpty()) {
            throw settings.invalid(key, expected);
        }
        return settings.getString(key);
    }

    private static Set<String> requiredSet(ConfigReader settings, String key, String expected) {
        var values = new LinkedHashSet<>(settings.getStringList(key));
        if (values.isEmpty()) {
            throw settings.invalid(key, expected);
        }
        return values;
    }

    private static Set<String> realms(ConfigReader settings) {
        return requiredSet(settings, "realms", "one or more realm URIs").stream()
                .map(realm -> realm.toLowerCase(Locale.ROOT))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static Set<String> algorithms(ConfigReader settings) {
        String expected = "one or more of " + String.join(", ", SUPPORTED_ALGORITHMS);
        Set<String> algorithms = requiredSet(settings, "algorithms", expected);
        if (!SUPPORTED_ALGORITHMS.containsAll(algorithms)) {
            throw settings.invalid("algorithms", expected);
        }
        return algorithms;
    }

    /** Validates {@code jwks.url} or, if it is empty, the issuer URL used for discovery. */
    private static String url(ConfigReader settings) {
        String text = settings.getString("jwks.url");
        String key = text.isEmpty() ? "issuer" : "jwks.url";
        if (!isAllowedUrl(settings.getString(key), settings.getBoolean("jwks.insecure"))) {
            throw settings.invalid(
                    key,
                    "an https URL (http requires a loopback host or jwks.insecure = true)"
                            + (text.isEmpty() ? ", unless jwks.url is set" : ""));
        }
        return text;
    }

    private static boolean isAllowedUrl(String text, boolean insecure) {
        try {
            URL url = URI.create(text).toURL();
            return url.getProtocol().equals("https")
                    || (url.getProtocol().equals("http") && (insecure || isLoopback(url)));
        } catch (IllegalArgumentException | MalformedURLException e) {
            return false;
        }
    }

    /**
     * Returns whether a discovered JWKS URL is allowed. It must be at least as secure as the issuer
     * URL.
     */
    boolean allowsJwksUrl(String discoveredUrl) {
        return isAllowedUrl(discoveredUrl, insecure)
                && (discoveredUrl.startsWith("https:") || issuer.startsWith("http:"));
    }

    /**
     * Accepts only {@code localhost} and literal loopback addresses, because DNS results may
     * change.
     */
    private static boolean isLoopback(URL url) {
        String host = url.getHost();
        if (host.equals("localhost")) {
            return true;
        }
        try {
            return host.matches("[0-9.]+|\\[[0-9a-fA-F:]+]")
                    && InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static Map<String, String> rolesMap(ConfigReader settings) {
        var map = new HashMap<String, String>();
        for (String pair : settings.getStringList("roles.map")) {
            int separator = pair.indexOf('=');
            if (separator < 1 || separator == pair.length() - 1) {
                throw settings.invalid("roles.map", "pairs such as admins=ops,users=staff");
            }
            map.put(pair.substring(0, separator).trim(), pair.substring(separator + 1).trim());
        }
        return Map.copyOf(map);
    }
}
