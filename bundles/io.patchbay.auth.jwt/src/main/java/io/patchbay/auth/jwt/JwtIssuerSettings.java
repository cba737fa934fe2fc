package io.patchbay.auth.jwt;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.jwt.IssuerClient;
import io.patchbay.support.jwt.IssuerMetadata;
import io.patchbay.support.jwt.JwtVerifier;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The validated configuration of a JWT issuer.
 *
 * @param connection the issuer and the settings for fetching its keys
 * @param audiences the accepted audiences; a token must name at least one
 * @param rolesClaim the dot-separated path of the roles claim; empty for none
 * @param rolesMap roles by claim value; empty to use the claim values as roles
 */
record JwtIssuerSettings(
        IssuerClient.Options connection,
        Set<String> audiences,
        Set<String> realms,
        Set<String> algorithms,
        String authidClaim,
        String rolesClaim,
        Map<String, String> rolesMap,
        int clockSkewS) {

    private static final int MAX_DURATION_S = 86_400;
    private static final int MAX_TIMEOUT_MS = 60_000;

    /**
     * Parses and validates the settings.
     *
     * @throws io.patchbay.api.config.ConfigException if a value is invalid
     */
    static JwtIssuerSettings of(ConfigReader settings) {
        return new JwtIssuerSettings(
                connection(settings),
                requiredSet(settings, "audience", "one or more values of the aud claim"),
                realms(settings),
                algorithms(settings),
                requiredString(settings, "authid.claim", "the name of a claim"),
                settings.getString("roles.claim"),
                rolesMap(settings),
                settings.getInt("clock.skew.s", 0, 600));
    }

    private static IssuerClient.Options connection(ConfigReader settings) {
        String issuer = requiredString(settings, "issuer", "the value of the iss claim");
        if (ExternalIds.isExternal(issuer)) {
            throw settings.invalid("issuer", "a value without \"#\"");
        }
        int cacheTtlS = settings.getInt("jwks.cache.ttl.s", 1, MAX_DURATION_S);
        int intervalS = settings.getInt("jwks.rate.limit.interval.s", 1, MAX_DURATION_S);
        if (intervalS >= cacheTtlS) {
            throw settings.invalid("jwks.rate.limit.interval.s", "less than jwks.cache.ttl.s");
        }
        return new IssuerClient.Options(
                issuer,
                url(settings),
                settings.getBoolean("jwks.insecure"),
                Duration.ofMillis(settings.getInt("fetch.timeout.ms", 1, MAX_TIMEOUT_MS)),
                Duration.ofSeconds(cacheTtlS),
                Duration.ofSeconds(intervalS));
    }

    String issuer() {
        return connection.issuer();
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
        String expected = "one or more of " + String.join(", ", JwtVerifier.ALGORITHMS);
        Set<String> algorithms = requiredSet(settings, "algorithms", expected);
        if (!JwtVerifier.ALGORITHMS.containsAll(algorithms)) {
            throw settings.invalid("algorithms", expected);
        }
        return algorithms;
    }

    /** Validates {@code jwks.url} or, if it is empty, the issuer URL used for discovery. */
    private static String url(ConfigReader settings) {
        String text = settings.getString("jwks.url");
        String key = text.isEmpty() ? "issuer" : "jwks.url";
        if (!IssuerMetadata.isAllowedUrl(
                settings.getString(key), settings.getBoolean("jwks.insecure"))) {
            throw settings.invalid(
                    key,
                    "an https URL (http requires a loopback host or jwks.insecure = true)"
                            + (text.isEmpty() ? ", unless jwks.url is set" : ""));
        }
        return text;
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
