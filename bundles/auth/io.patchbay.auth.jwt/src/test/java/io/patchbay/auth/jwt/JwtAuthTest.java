package io.patchbay.auth.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testkit.TestClient;
import io.patchbay.testkit.TestPrincipal;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

class JwtAuthTest {
    private static final Outbound OUTBOUND = OutboundService.standalone();
    private static final RSAKey RSA = rsa("r1");
    private static final ECKey EC = ec("e1");

    private final List<JwtIssuer> issuers = new ArrayList<>();
    private final JwtAuth method = new JwtAuth();
    private JwksServer server;

    private static RSAKey rsa(String kid) {
        try {
            return new RSAKeyGenerator(2048).keyID(kid).generate();
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    private static ECKey ec(String kid) {
        try {
            return new ECKeyGenerator(Curve.P_256).keyID(kid).generate();
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = new JwksServer();
        server.publish(RSA, EC);
    }

    @AfterEach
    void stop() {
        issuers.forEach(JwtIssuer::deactivate);
        server.close();
    }

    private JwtIssuer addIssuer(String... overrides) {
        var properties = new HashMap<String, Object>();
        properties.put("issuer", "https://id.example.com");
        properties.put("jwks.url", server.url());
        properties.put("audience", "router, other");
        properties.put("realms", "realm1,Realm2");
        for (int i = 0; i < overrides.length; i += 2) {
            properties.put(overrides[i], overrides[i + 1]);
        }
        var issuer = new JwtIssuer(properties, OUTBOUND);
        issuers.add(issuer);
        method.addIssuer(issuer);
        return issuer;
    }

    private static JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .issuer("https://id.example.com")
                .audience("router")
                .subject("joe")
                .expirationTime(Date.from(Instant.now().plusSeconds(600)));
    }

    private static String signed(JWTClaimsSet.Builder claims) {
        return signed(claims, JWSAlgorithm.ES256, "e1", signer(EC));
    }

    private static JWSSigner signer(ECKey key) {
        try {
            return new ECDSASigner(key);
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    private static String signed(
            JWTClaimsSet.Builder claims, JWSAlgorithm algorithm, String kid, JWSSigner signer) {
        return signed(claims, new JWSHeader.Builder(algorithm).keyID(kid).build(), signer);
    }

    private static String signed(JWTClaimsSet.Builder claims, JWSHeader header, JWSSigner signer) {
        try {
            var token = new SignedJWT(header, claims.build());
            token.sign(signer);
            return token.serialize();
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    private AuthOutcome outcome(String token) {
        return outcome(token, "realm1", Dict.of("authid", "joe"));
    }

    private AuthOutcome outcome(String token, String realm, Dict details) {
        return authenticate(token, realm, details).join();
    }

    private CompletableFuture<AuthOutcome> authenticate(String token, String realm, Dict details) {
        AuthExchange authExchange =
                method.begin(
                        new AuthRequest(
                                Uri.of(realm),
                                1,
                                details,
                                TestClient.local(),
                                TestPrincipal.named("joe")));
        AuthOutcome challenge = authExchange.start().toCompletableFuture().join();
        assertThat(challenge).isEqualTo(new AuthOutcome.Challenge(Dict.EMPTY));
        return authExchange.authenticate(token, Dict.EMPTY).toCompletableFuture();
    }

    private Identity assertAccepted(AuthOutcome outcome) {
        assertThat(outcome).isInstanceOf(AuthOutcome.Accepted.class);
        return ((AuthOutcome.Accepted) outcome).identity();
    }

    private void assertRejected(String token) {
        assertThat(outcome(token)).isInstanceOf(AuthOutcome.Rejected.class);
    }

    @Test
    void acceptsTokenSubjectAsRealmUser() {
        addIssuer();

        Identity joe = assertAccepted(outcome(signed(claims())));

        assertThat(joe.authid()).isEqualTo("https://id.example.com#joe");
        assertThat(joe.authmethod()).isEqualTo("jwt");
        assertThat(joe.authprovider()).isEqualTo(Identity.REALM_USER);
        assertThat(joe.roles()).isEmpty();
    }

    @Test
    void usesTokenSubjectWhenAuthidIsMissing() {
        addIssuer();

        Identity kim =
                assertAccepted(outcome(signed(claims().subject("kim")), "realm2", Dict.EMPTY));

        assertThat(kim.authid()).isEqualTo("https://id.example.com#kim");
    }

    @Test
    void rejectsTokenOfAnotherSubject() {
        addIssuer();

        assertRejected(signed(claims().subject("kim")));
    }

    @Test
    void rejectsIssuerNotTrustedByRealm() {
        addIssuer();

        assertThat(outcome(signed(claims()), "realm3", Dict.of("authid", "joe")))
                .isInstanceOf(AuthOutcome.Rejected.class);
    }

    @Test
    void namesClaimThatCausedRejection() {
        addIssuer("roles.claim", "roles", "roles.map", "a=ops");

        Map.of(
                        "'roles' is missing",
                        claims(),
                        "'roles' is empty",
                        claims().claim("roles", List.of()),
                        "'roles' has only unmapped values: [b, c]",
                        claims().claim("roles", "b c"),
                        "'sub' is missing",
                        claims().claim("roles", "a").subject(null),
                        "differs from the claim 'sub'",
                        claims().claim("roles", "a").subject("kim"),
                        "'iss' is missing",
                        claims().issuer(null),
                        "trusts: https://other",
                        claims().issuer("https://other"),
                        "aud",
                        claims().audience("account"),
                        "exp claim",
                        claims().expirationTime(null))
                .forEach(
                        (reason, claims) ->
                                assertThat(
                                                ((AuthOutcome.Rejected) outcome(signed(claims)))
                                                        .reason())
                                        .contains(reason));
    }

    @Test
    void rejectsRemovedIssuerThatWasBoundTwice() {
        JwtIssuer issuer = addIssuer();
        method.addIssuer(issuer);

        method.removeIssuer(issuer);

        assertRejected(signed(claims()));
    }

    @Test
    void rejectsInvalidIssuerAudienceLifetimeOrSubject() {
        addIssuer("clock.skew", "30s");
        Instant now = Instant.now();

        assertRejected(signed(claims().issuer("https://id.example.org")));
        assertRejected(signed(claims().issuer(null)));
        assertRejected(signed(claims().audience("another")));
        assertRejected(signed(claims().audience((String) null)));
        assertRejected(signed(claims().expirationTime(Date.from(now.minusSeconds(60)))));
        assertRejected(signed(claims().expirationTime(null)));
        assertRejected(signed(claims().expirationTime(null).serializeNullClaims(true)));
        assertRejected(signed(claims().notBeforeTime(Date.from(now.plusSeconds(120)))));
        assertRejected(signed(claims().subject(null)));
        assertRejected(signed(claims().subject("")));
        assertRejected(signed(claims().subject("x".repeat(255))));
    }

    @Test
    void toleratesConfiguredClockSkew() {
        addIssuer("clock.skew", "300s");
        Instant now = Instant.now();

        assertAccepted(outcome(signed(claims().expirationTime(Date.from(now.minusSeconds(60))))));
        assertAccepted(outcome(signed(claims().notBeforeTime(Date.from(now.plusSeconds(60))))));
    }

    @Test
    void acceptsOnlyConfiguredAlgorithms() throws JOSEException {
        addIssuer("algorithms", "RS256");

        assertRejected(signed(claims()));
        assertRejected(signed(claims(), JWSAlgorithm.RS512, "r1", new RSASSASigner(RSA)));
        assertAccepted(outcome(signed(claims(), JWSAlgorithm.RS256, "r1", new RSASSASigner(RSA))));
    }

    @Test
    void rejectsUnsignedAndHmacTokens() throws JOSEException {
        addIssuer();
        byte[] publicKey = RSA.toRSAPublicKey().getEncoded();

        assertRejected(new PlainJWT(claims().build()).serialize());
        assertRejected(signed(claims(), JWSAlgorithm.HS256, "r1", new MACSigner(publicKey)));
    }

    @Test
    void rejectsDifferentKeyWithSameKeyId() {
        addIssuer();

        assertRejected(signed(claims(), JWSAlgorithm.ES256, "e1", signer(ec("e1"))));
    }

    @Test
    void rejectsUnsupportedTokenType() {
        addIssuer();
        var header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("e1");

        assertRejected(
                signed(
                        claims(),
                        header.type(new JOSEObjectType("logout+jwt")).build(),
                        signer(EC)));
        assertAccepted(
                outcome(
                        signed(
                                claims(),
                                header.type(new JOSEObjectType("at+jwt")).build(),
                                signer(EC))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ".",
                "..",
                "a.b.c",
                "e30.e30.",
                "bnVsbA.e30.AAAA",
                "eyJhbGciOiJFUzI1NiJ9.e30.AAAA",
                "ÿ"
            })
    void rejectsMalformedTokenWithoutFetchingKeys(String token) {
        addIssuer();

        assertRejected(token);
        assertThat(server.fetches()).isZero();
    }

    @Test
    void rejectsOversizedToken() {
        addIssuer();

        assertRejected(signed(claims().claim("much", "x".repeat(70_000))));
    }

    @Test
    void mapsNestedClaimToRoles() {
        addIssuer("roles.claim", "realm_access.roles", "roles.map", "admins = Ops, users=staff");

        Identity joe =
                assertAccepted(
                        outcome(
                                signed(
                                        claims().claim(
                                                        "realm_access",
                                                        Map.of(
                                                                "roles",
                                                                List.of(
                                                                        "x", "users",
                                                                        "admins"))))));

        assertThat(joe.roles()).containsExactly("staff", "ops");
        assertThat(joe.authrole()).isEqualTo("staff");
        assertThat(joe.authprovider()).isEqualTo("jwt");
    }

    @Test
    void keepsEveryRoleOfUserInHundredsOfGroups() {
        addIssuer("roles.claim", "groups");
        List<String> groups = IntStream.range(0, 900).mapToObj("%036d"::formatted).toList();

        assertThat(assertAccepted(outcome(signed(claims().claim("groups", groups)))).roles())
                .isEqualTo(groups);
    }

    @Test
    void acceptsKnownKeyAndNeverRejectsUnknownKeyDuringOutage() {
        addIssuer();
        assertAccepted(outcome(signed(claims())));
        server.close();
        String rotated = signed(claims(), JWSAlgorithm.ES256, "e2", signer(ec("e2")));

        for (int i = 0; i < 5; i++) {
            assertThat(authenticate(rotated, "realm1", Dict.EMPTY))
                    .failsWithin(Timeouts.WAIT)
                    .withThrowableThat()
                    .withRootCauseInstanceOf(WampException.class);
            assertAccepted(outcome(signed(claims())));
        }
    }

    @Test
    void acceptsSpaceSeparatedRoles() {
        addIssuer("roles.claim", "https://example.com/scope");

        Identity joe =
                assertAccepted(
                        outcome(signed(claims().claim("https://example.com/scope", "a  B"))));

        assertThat(joe.roles()).containsExactly("a", "b");
    }

    @Test
    void rejectsTokenWithoutRolesWhenRolesClaimIsConfigured() {
        addIssuer("roles.claim", "roles", "roles.map", "admins=ops");

        assertRejected(signed(claims()));
        assertRejected(signed(claims().claim("roles", List.of())));
        assertRejected(signed(claims().claim("roles", List.of("users"))));
        assertRejected(signed(claims().claim("roles", 7)));
    }

    @Test
    void readsAuthidFromConfiguredClaim() {
        addIssuer("authid.claim", "preferred_username");

        assertThat(
                        assertAccepted(
                                        outcome(
                                                signed(
                                                        claims().subject("4711")
                                                                .claim(
                                                                        "preferred_username",
                                                                        "joe"))))
                                .authid())
                .isEqualTo("https://id.example.com#joe");
    }

    @Test
    void fetchesKeysLazilyAndCachesThem() {
        addIssuer();
        assertThat(server.fetches()).isZero();

        for (int i = 0; i < 5; i++) {
            assertAccepted(outcome(signed(claims())));
        }

        assertThat(server.fetches()).isOne();
    }

    @Test
    void refetchesKeysForUnknownKeyId() {
        addIssuer();
        assertAccepted(outcome(signed(claims())));
        ECKey next = ec("e2");

        server.publish(EC, next);

        assertAccepted(outcome(signed(claims(), JWSAlgorithm.ES256, "e2", signer(next))));
        assertThat(server.fetches()).isEqualTo(2);
    }

    @Test
    void rateLimitsFetchesForUnknownKeyIds() {
        addIssuer("jwks.rate.limit.interval", "1h", "jwks.cache.ttl", "2h");
        for (int i = 0; i < 20; i++) {
            assertRejected(signed(claims(), JWSAlgorithm.ES256, "none" + i, signer(ec("x"))));
        }

        assertThat(server.fetches()).isLessThanOrEqualTo(2);
        assertAccepted(outcome(signed(claims())));
    }

    @Test
    void failsAsUnavailableWhenKeysCannotBeFetched() {
        addIssuer();
        server.close();

        CompletableFuture<AuthOutcome> result =
                authenticate(signed(claims()), "realm1", Dict.of("authid", "joe"));

        assertThat(result)
                .failsWithin(Timeouts.WAIT)
                .withThrowableThat()
                .havingRootCause()
                .isInstanceOfSatisfying(
                        WampException.class,
                        failure -> assertThat(failure.error()).isEqualTo(WampError.UNAVAILABLE));
    }

    @Test
    void doesNotFollowJwksRedirects() {
        addIssuer();
        server.redirect();

        CompletableFuture<AuthOutcome> result =
                authenticate(signed(claims()), "realm1", Dict.of("authid", "joe"));

        assertThat(result.handle((outcome, failure) -> failure).join())
                .isInstanceOf(CompletionException.class);
        assertThat(server.fetches()).isOne();
    }

    @Test
    void appliesConfigurationChangeImmediately() {
        JwtIssuer issuer = addIssuer();
        assertAccepted(outcome(signed(claims())));

        issuer.modified(
                Map.of(
                        "issuer", "https://id.example.com",
                        "jwks.url", server.url(),
                        "audience", "nobody",
                        "realms", "realm1"));

        assertRejected(signed(claims()));
    }

    @ParameterizedTest
    @CsvSource({
        "issuer, ''",
        "audience, ','",
        "realms, ''",
        "jwks.url, nonsense",
        "jwks.url, ftp://127.0.0.1/keys",
        "jwks.url, file:///etc/passwd",
        "jwks.url, http://example.com/keys",
        "jwks.url, http://127.0.0.1.example.com/keys",
        "jwks.url, http://10.0.0.1/keys",
        "algorithms, ''",
        "algorithms, HS256",
        "algorithms, none",
        "roles.map, admins",
        "roles.map, =ops",
        "clock.skew, -1",
        "jwks.rate.limit.interval, 0",
        "jwks.rate.limit.interval, 5m",
        "roles.map, admins=ops",
        "timeout, x"
    })
    void keepsPreviousConfigurationWhenUpdateIsInvalid(String key, String value) {
        JwtIssuer issuer = addIssuer();
        var properties = new HashMap<String, Object>();
        properties.put("issuer", "https://id.example.com");
        properties.put("jwks.url", server.url());
        properties.put("audience", "nobody");
        properties.put("realms", "realm1");
        properties.put(key, value);

        issuer.modified(properties);

        assertAccepted(outcome(signed(claims())));
    }

    /** Signs a token with Ed25519, which Nimbus cannot do without an additional library. */
    private static String signed(JWTClaimsSet.Builder claims, JWSAlgorithm algorithm, KeyPair key)
            throws Exception {
        var header = new JWSHeader.Builder(algorithm).keyID("ed").build();
        String text = header.toBase64URL() + "." + claims.build().toPayload().toBase64URL();
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(key.getPrivate());
        signature.update(text.getBytes(StandardCharsets.US_ASCII));
        return text + "." + Base64URL.encode(signature.sign());
    }

    private static KeyPair ed25519KeyPair() throws Exception {
        return KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    }

    private static OctetKeyPair publicJwk(KeyPair key) {
        byte[] encoded = key.getPublic().getEncoded();
        byte[] x = Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length);
        return new OctetKeyPair.Builder(Curve.Ed25519, Base64URL.encode(x)).keyID("ed").build();
    }

    @Test
    void acceptsEd25519Signatures() throws Exception {
        addIssuer("algorithms", "ES256,EdDSA,Ed25519");
        KeyPair key = ed25519KeyPair();
        server.publish(EC, publicJwk(key));

        assertAccepted(outcome(signed(claims(), JWSAlgorithm.EdDSA, key)));
        assertAccepted(outcome(signed(claims(), JWSAlgorithm.Ed25519, key)));
        assertAccepted(outcome(signed(claims())));
        assertRejected(signed(claims(), JWSAlgorithm.EdDSA, ed25519KeyPair()));
        assertRejected(signed(claims().audience("another"), JWSAlgorithm.EdDSA, key));
        assertRejected(signed(claims(), JWSAlgorithm.EdDSA, key) + "AA");
        assertRejected(signed(claims(), JWSAlgorithm.Ed448, key));
    }

    @Test
    void rejectsEd25519UnlessConfigured() throws Exception {
        addIssuer("algorithms", "ES256");
        KeyPair key = ed25519KeyPair();
        server.publish(EC, publicJwk(key));

        assertRejected(signed(claims(), JWSAlgorithm.EdDSA, key));
    }

    @Test
    void discoversJwksUrl() {
        addIssuer("issuer", server.baseUrl(), "jwks.url", "");
        server.setDiscoveryDocument(server.baseUrl(), server.url());

        for (int i = 0; i < 3; i++) {
            assertAccepted(outcome(signed(claims().issuer(server.baseUrl()))));
        }

        assertThat(server.fetches()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "nonsense",
                "{\"issuer\":\"https://id.example.com\",\"jwks_uri\":\"ROOT/keys\"}",
                "{\"issuer\":\"ROOT\"}",
                "{\"issuer\":\"ROOT\",\"jwks_uri\":7}",
                "{\"issuer\":\"ROOT\",\"jwks_uri\":\"file:///etc/passwd\"}",
                "{\"issuer\":\"ROOT\",\"jwks_uri\":\"http://10.0.0.1/keys\"}"
            })
    void rejectsInvalidDiscoveryDocument(String metadata) {
        addIssuer("issuer", server.baseUrl(), "jwks.url", "");
        server.setDiscoveryDocument(metadata.replace("ROOT", server.baseUrl()));

        assertUnavailable();
        assertThat(server.fetches()).isOne();
    }

    @Test
    void rejectsOversizedDiscoveryDocumentAndRedirectedJwks() {
        addIssuer("issuer", server.baseUrl(), "jwks.url", "");
        server.setDiscoveryDocument(server.baseUrl(), server.url() + "?" + "x".repeat(300_000));
        assertUnavailable();

        server.setDiscoveryDocument(server.baseUrl(), server.url());
        server.redirect();
        assertUnavailable();
    }

    private void assertUnavailable() {
        CompletableFuture<AuthOutcome> result =
                authenticate(
                        signed(claims().issuer(server.baseUrl())),
                        "realm1",
                        Dict.of("authid", "joe"));
        assertThat(result.handle((outcome, failure) -> failure).join())
                .isInstanceOf(CompletionException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"id.example.com", "http://id.example.com", "urn:example:issuer"})
    void requiresJwksUrlWhenIssuerIsNotASecureUrl(String name) {
        JwtIssuer issuer = addIssuer();

        issuer.modified(Map.of("issuer", name, "audience", "nobody", "realms", "realm1"));

        assertAccepted(outcome(signed(claims())));
    }

    @Test
    void reportsTokenExpiryToTheRealm() {
        addIssuer();
        Instant expiry = Instant.now().plusSeconds(600);

        Identity joe = assertAccepted(outcome(signed(claims().expirationTime(Date.from(expiry)))));

        assertThat(joe.authentication().expiresAt()).isEqualTo(expiry.getEpochSecond());
    }
}
