package io.patchbay.auth.jwt;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.jwt.ClaimMapping;
import io.patchbay.jwt.IssuerClient;
import io.patchbay.jwt.IssuerMetadata;
import io.patchbay.jwt.JwtVerifier;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The settings of one JWT issuer. */
@SettingsFile(pid = JwtIssuer.PID, instances = SettingsFile.Instances.ZERO_OR_MORE)
@Description("One external issuer of JSON Web Tokens. See" + " docs/guides/authentication.md.")
record JwtIssuerSettings(
        @Setting(key = "issuer") @Description("Required value of the `iss` claim.") String issuer,
        @Setting(key = "jwks.url")
                @Description(
                        "URL of the issuer's JSON Web Key Set; HTTPS, or HTTP on this host."
                                + " If empty, `issuer` must be such a URL and OpenID Connect Discovery"
                                + " is used.")
                Optional<String> jwksUrl,
        @Setting(key = "jwks.insecure", byDefault = "false")
                @Description(
                        "Whether keys may be fetched over plain HTTP from other hosts. An"
                                + " attacker on the network can then forge tokens.")
                boolean allowsHttp,
        @Setting(key = "audience")
                @Description("Comma-separated values, one of which the `aud` claim must contain.")
                Set<String> audiences,
        @Setting(key = "realms")
                @Description("Comma-separated URIs of the realms that trust this issuer.")
                Set<String> realms,
        @Setting(key = "algorithms", byDefault = "RS256,ES256,EdDSA")
                @Description(
                        "Accepted signature algorithms, out of `RS256`, `RS384`, `RS512`,"
                                + " `PS256`, `PS384`, `PS512`, `ES256`, `ES384`, `ES512`, `EdDSA` and"
                                + " `Ed25519`. The last two require Ed25519 keys.")
                Set<String> algorithms,
        @Setting(key = "authid.claim", byDefault = "sub")
                @Description(
                        "Claim that identifies the subject. Users must be unable to choose"
                                + " its value. The authid is `issuer#value`.")
                String authidClaim,
        @Setting(key = "roles.claim")
                @Description(
                        "Claim that contains the roles, as a list or a space-separated"
                                + " string; `a.b` selects a nested claim. If empty, the subject must"
                                + " be linked to a user.")
                Optional<String> rolesClaim,
        @Setting(key = "roles.map")
                @Description(
                        "Comma-separated `value=role` pairs; other claim values are"
                                + " ignored. If empty, the claim values are the roles.")
                List<String> rolePairs,
        @Setting(key = "clock.skew", byDefault = "30s", max = "10m")
                @Description("Tolerated clock difference to the issuer.")
                Duration clockSkew,
        @Setting(key = "jwks.cache.ttl", byDefault = "5m", min = "1s", max = "1d")
                @Description("Time to live of the cached keys.")
                Duration cacheTtl,
        @Setting(key = "jwks.rate.limit.interval", byDefault = "30s", min = "1s", max = "1d")
                @Description("Interval in which the keys are fetched at most twice.")
                Duration rateLimitInterval,
        @Setting(key = "jwks.outage.tolerance", byDefault = "1h", max = "7d")
                @Description("How long expired keys stay in use while they cannot be fetched.")
                Duration outageTolerance,
        ConnectionSettings connection) {

    /** Two requests must fit into the handshake of a client. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

    JwtIssuerSettings {
        require(!ExternalIds.isExternal(issuer), "issuer", "a value without \"#\"");
        require(
                rateLimitInterval.compareTo(cacheTtl) < 0,
                "jwks.rate.limit.interval",
                "less than jwks.cache.ttl");
        String https = "an https URL (http requires a loopback host or jwks.insecure = true)";
        boolean isAllowed = IssuerMetadata.isAllowedUrl(jwksUrl.orElse(issuer), allowsHttp);
        if (jwksUrl.isPresent()) {
            require(isAllowed, "jwks.url", https);
        } else {
            require(isAllowed, "issuer", https + ", unless jwks.url is set");
        }
        require(!audiences.isEmpty(), "audience", "one or more values of the aud claim");
        require(!realms.isEmpty(), "realms", "one or more realm URIs");
        require(
                !algorithms.isEmpty() && JwtVerifier.ALGORITHMS.containsAll(algorithms),
                "algorithms",
                "one or more of " + String.join(", ", JwtVerifier.ALGORITHMS));
        require(
                rolePairs.stream().allMatch(pair -> pair.matches("[^=]+=.+")),
                "roles.map",
                "pairs such as admins=ops,users=staff");
        require(
                rolePairs.isEmpty() || rolesClaim.isPresent(),
                "roles.map",
                "no value unless roles.claim is set");
        realms =
                realms.stream()
                        .map(realm -> realm.toLowerCase(Locale.ROOT))
                        .collect(Collectors.toUnmodifiableSet());
    }

    /** Opens a client, which the caller must close. */
    IssuerClient openClient(Outbound outbound) {
        return new IssuerClient(
                outbound.open("issuer " + issuer, connection.withDefaultTimeout(DEFAULT_TIMEOUT)),
                new IssuerClient.Options(
                        issuer,
                        jwksUrl.orElse(""),
                        allowsHttp,
                        cacheTtl,
                        outageTolerance,
                        rateLimitInterval));
    }

    int clockSkewS() {
        return (int) clockSkew.toSeconds();
    }

    ClaimMapping claimMapping() {
        var roles = new HashMap<String, String>();
        for (String pair : rolePairs) {
            String[] parts = pair.split("=", 2);
            roles.put(parts[0].strip(), parts[1].strip());
        }
        return new ClaimMapping(
                ClaimMapping.TokenType.ACCESS_TOKEN,
                issuer,
                authidClaim,
                rolesClaim.stream().toList(),
                roles);
    }
}
