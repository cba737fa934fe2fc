package io.patchbay.auth.jwt;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetRetrievalException;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.jwk.source.URLBasedJWKSetSource;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.JSONObjectUtils;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.text.ParseException;
import java.util.Map;

/**
 * A JWKS source that locates an issuer's keys through OpenID Connect Discovery 1.0. Discovery is
 * repeated for every fetch. Thread-safe; blocking.
 */
final class DiscoveryJwksSource implements JWKSetSource<SecurityContext> {
    private static final String DISCOVERY_PATH = "/.well-known/openid-configuration";

    private final IssuerSettings settings;
    private final KeyRetriever retriever;

    DiscoveryJwksSource(IssuerSettings settings, KeyRetriever retriever) {
        this.settings = settings;
        this.retriever = retriever;
    }

    @Override
    public JWKSet getJWKSet(
            JWKSetCacheRefreshEvaluator evaluator, long now, SecurityContext context)
            throws KeySourceException {
        return new URLBasedJWKSetSource<>(jwksUrl(), retriever).getJWKSet(evaluator, now, context);
    }

    private URL jwksUrl() throws KeySourceException {
        String discoveryUrl = settings.issuer().replaceFirst("/$", "") + DISCOVERY_PATH;
        try {
            URL url = URI.create(discoveryUrl).toURL();
            return jwksUrl(
                    discoveryUrl,
                    JSONObjectUtils.parse(retriever.retrieveResource(url).getContent()));
        } catch (IOException | ParseException e) {
            throw new JWKSetRetrievalException(discoveryUrl + ": " + e.getMessage(), e);
        }
    }

    private URL jwksUrl(String discoveryUrl, Map<String, Object> metadata)
            throws IOException, KeySourceException {
        if (!settings.issuer().equals(metadata.get("issuer"))) {
            throw new KeySourceException(
                    discoveryUrl + ": 'issuer' does not match the configured issuer");
        }
        if (metadata.get("jwks_uri") instanceof String text && settings.allowsJwksUrl(text)) {
            return URI.create(text).toURL();
        }
        throw new KeySourceException(
                discoveryUrl + ": 'jwks_uri' is missing, malformed or insecure");
    }

    @Override
    public void close() {}
}
