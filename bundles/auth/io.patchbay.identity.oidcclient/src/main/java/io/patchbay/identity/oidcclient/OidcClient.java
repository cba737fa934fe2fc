package io.patchbay.identity.oidcclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationResponse;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.token.AccessToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.LogoutRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCScopeValue;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.UserInfoResponse;
import com.nimbusds.openid.connect.sdk.claims.UserInfo;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenClaimsVerifier;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.jwt.IssuerClient;
import io.patchbay.jwt.IssuerException;
import io.patchbay.jwt.IssuerMetadata;
import io.patchbay.jwt.JwtVerifier;
import io.patchbay.jwt.OidcProvider;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The relying party of one identity provider. The Nimbus SDK builds and parses the messages, and
 * {@link IssuerClient} sends them. Thread-safe. Methods block while they wait for the provider, and
 * throw {@link IssuerException} if it fails.
 */
final class OidcClient implements AutoCloseable {
    private static final Duration CACHE_TTL = Duration.ofMinutes(5);
    private static final Duration OUTAGE_TOLERANCE = Duration.ofHours(1);
    private static final Duration JWKS_RATE_LIMIT_INTERVAL = Duration.ofSeconds(30);
    private static final int CLOCK_SKEW_S = 30;

    /** A verified ID token, and its claims together with those that supply the roles. */
    record Assertion(String idToken, Map<String, Object> claims) {}

    private final OidcProvider provider;
    private final ClientID clientId;
    private final IssuerClient issuer;
    private final JwtVerifier verifier;
    private final JwtVerifier accessTokenVerifier;

    /** Creates a client that owns the connection. */
    OidcClient(OidcProvider provider, OutboundClient http) {
        this.provider = provider;
        this.clientId = new ClientID(provider.clientId());
        boolean allowHttp = provider.issuer().startsWith("http:"); // requires allow_unsafe_http
        this.issuer =
                new IssuerClient(
                        http,
                        new IssuerClient.Options(
                                provider.issuer(),
                                "",
                                allowHttp,
                                CACHE_TTL,
                                OUTAGE_TOLERANCE,
                                JWKS_RATE_LIMIT_INTERVAL));
        this.verifier =
                new JwtVerifier(
                        issuer, JwtVerifier.ALGORITHMS, Set.of(provider.clientId()), CLOCK_SKEW_S);
        this.accessTokenVerifier =
                new JwtVerifier(issuer, JwtVerifier.ALGORITHMS, null, CLOCK_SKEW_S);
    }

    OidcProvider provider() {
        return provider;
    }

    /** Returns the URI of the authentication request (OpenID Connect Core, section 3.1.2.1). */
    URI loginUri(PendingLogin login, URI callback) {
        Scope scope = Scope.parse(provider.scopes());
        scope.add(OIDCScopeValue.OPENID);
        return new AuthenticationRequest.Builder(ResponseType.CODE, scope, clientId, callback)
                .endpointURI(issuer.metadata().endpoint("authorization_endpoint"))
                .state(login.state())
                .nonce(login.nonce())
                .codeChallenge(login.verifier(), CodeChallengeMethod.S256)
                .build()
                .toURI();
    }

    /**
     * Redeems the code of an authentication response whose state has been checked.
     *
     * @throws OidcLoginException if the provider denies the login
     */
    Assertion completeLogin(PendingLogin login, URI callback, Map<String, List<String>> query) {
        var grant = new AuthorizationCodeGrant(code(callback, query), callback, login.verifier());
        try {
            OIDCTokens tokens = redeem(grant);
            String idToken = Objects.requireNonNullElse(tokens.getIDTokenString(), "");
            Map<String, Object> claims = verify(idToken, login.nonce());
            if (!provider.claims().hasRoleClaim(claims)
                    && issuer.metadata().has("userinfo_endpoint")) {
                claims = withUserInfo(claims, tokens.getAccessToken());
            }
            if (!provider.claims().hasRoleClaim(claims) && provider.readsAccessToken()) {
                claims = withAccessTokenRoles(claims, tokens.getAccessToken());
            }
            return new Assertion(idToken, claims);
        } catch (ParseException e) {
            // The message of the parser may quote tokens.
            throw new IssuerException("the token or UserInfo response is malformed");
        }
    }

    private AuthorizationCode code(URI callback, Map<String, List<String>> query) {
        try {
            AuthorizationResponse response = AuthorizationResponse.parse(callback, query);
            // A code that another provider has issued must not be sent to this one (RFC 9207).
            Issuer sender = response.getIssuer();
            boolean isFromProvider = sender == null || sender.getValue().equals(provider.issuer());
            if (isFromProvider
                    && response.indicatesSuccess()
                    && response.toSuccessResponse().getAuthorizationCode() != null) {
                return response.toSuccessResponse().getAuthorizationCode();
            }
            throw new OidcLoginException(403, "The identity provider denied the login");
        } catch (ParseException | IllegalArgumentException e) {
            throw new OidcLoginException(403, "The authentication response is malformed");
        }
    }

    private OIDCTokens redeem(AuthorizationCodeGrant grant) throws ParseException {
        IssuerMetadata metadata = issuer.metadata();
        URI endpoint = metadata.endpoint("token_endpoint");
        TokenRequest.Builder request =
                provider.clientSecret().isEmpty()
                        ? new TokenRequest.Builder(endpoint, clientId, grant)
                        : new TokenRequest.Builder(endpoint, clientAuthentication(metadata), grant);
        TokenResponse response =
                OIDCTokenResponseParser.parse(send(request.build().toHTTPRequest()));
        if (response instanceof OIDCTokenResponse success) {
            return success.getOIDCTokens();
        }
        ErrorObject error = response.toErrorResponse().getErrorObject();
        var failure =
                new IssuerException(
                        endpoint
                                + " returned HTTP status "
                                + error.getHTTPStatusCode()
                                + " and the error "
                                + error.getCode());
        throw error.getHTTPStatusCode() == HTTPResponse.SC_BAD_REQUEST
                ? new OidcLoginException(
                        403, "The identity provider rejected the login", failure.getMessage())
                : failure;
    }

    private ClientAuthentication clientAuthentication(IssuerMetadata metadata) {
        var secret = new Secret(issuer.secret(provider.clientSecret()));
        String methods = "token_endpoint_auth_methods_supported";
        boolean requiresPost =
                metadata.lists(methods, "client_secret_post")
                        && !metadata.lists(methods, "client_secret_basic");
        return requiresPost
                ? new ClientSecretPost(clientId, secret)
                : new ClientSecretBasic(clientId, secret);
    }

    /** Validates an ID token and returns its claims (OpenID Connect Core, section 3.1.3.7). */
    private Map<String, Object> verify(String idToken, Nonce nonce) {
        try {
            JWTClaimsSet claims = verifier.verify(idToken);
            new IDTokenClaimsVerifier(new Issuer(provider.issuer()), clientId, nonce, CLOCK_SKEW_S)
                    .verify(claims, null);
            // The SDK checks the authorized party only if there are several audiences.
            Object party = claims.getClaim("azp");
            if (party != null && !party.equals(provider.clientId())) {
                throw new BadJOSEException("The azp claim names another client");
            }
            return claims.getClaims();
        } catch (BadJOSEException e) {
            throw new OidcLoginException(
                    502,
                    "The identity provider returned an invalid ID token",
                    "invalid ID token: " + e.getMessage());
        }
    }

    private Map<String, Object> withUserInfo(Map<String, Object> claims, AccessToken token)
            throws ParseException {
        URI endpoint = issuer.metadata().endpoint("userinfo_endpoint");
        UserInfoResponse response =
                UserInfoResponse.parse(send(new UserInfoRequest(endpoint, token).toHTTPRequest()));
        UserInfo user =
                response.indicatesSuccess() ? response.toSuccessResponse().getUserInfo() : null;
        if (user == null || !user.getSubject().getValue().equals(claims.get("sub"))) {
            throw new IssuerException(
                    endpoint + " did not return the claims of the ID token's subject");
        }
        var merged = new HashMap<String, Object>(user.toJSONObject());
        merged.putAll(claims);
        return merged;
    }

    /**
     * By default, Keycloak puts roles only into the access token. Its audience is a resource
     * server, so the token must instead name this client and the ID token's subject.
     */
    private Map<String, Object> withAccessTokenRoles(
            Map<String, Object> claims, AccessToken token) {
        try {
            Map<String, Object> access = accessTokenVerifier.verify(token.getValue()).getClaims();
            boolean isOfLogin =
                    provider.clientId().equals(access.getOrDefault("azp", access.get("client_id")))
                            && Objects.equals(access.get("sub"), claims.get("sub"));
            return isOfLogin ? provider.claims().withRoleClaim(claims, access) : claims;
        } catch (BadJOSEException opaque) {
            return claims;
        }
    }

    /**
     * Returns the URI of the logout request (OpenID Connect RP-Initiated Logout, section 2), or
     * empty if the provider has no such endpoint.
     *
     * @param idToken the ID token of the login, or an empty string
     * @param target the absolute URI to which the provider redirects afterwards
     */
    Optional<URI> logoutUri(String idToken, @Nullable URI target) {
        IssuerMetadata metadata = issuer.metadata();
        if (!metadata.has("end_session_endpoint")) {
            return Optional.empty();
        }
        URI endpoint = metadata.endpoint("end_session_endpoint");
        return Optional.of(
                new LogoutRequest(endpoint, parseHint(idToken), null, clientId, target, null, null)
                        .toURI());
    }

    private static @Nullable JWT parseHint(String idToken) {
        try {
            return JWTParser.parse(idToken);
        } catch (java.text.ParseException absent) {
            return null;
        }
    }

    /** Replaces {@link HTTPRequest#send()}, which would ignore the connection settings. */
    private HTTPResponse send(HTTPRequest request) {
        request.setAccept("application/json");
        byte[] body = Objects.requireNonNullElse(request.getBody(), "").getBytes(UTF_8);
        HttpResponse received =
                issuer.send(
                        ClientRequest.of(
                                request.getMethod().name(),
                                request.getURI(),
                                request.getHeaderMap(),
                                body));
        var response = new HTTPResponse(received.status());
        received.headers()
                .forEach((name, values) -> response.setHeader(name, values.toArray(String[]::new)));
        response.setBody(new String(received.body(), UTF_8));
        return response;
    }

    @Override
    public void close() {
        issuer.close();
    }
}
