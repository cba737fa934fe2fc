package io.patchbay.security.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.util.Base64URL;

import io.patchbay.pki.Pem;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.AlgorithmParameters;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Map;

class SigningKeyTest {
    private static final byte[] DATA = "{}".getBytes(StandardCharsets.UTF_8);

    /** The key from RFC 7515, appendix A.3, in SEC 1 format. The RFC also gives its public key. */
    private static final String SEC1 =
            """
            -----BEGIN EC PRIVATE KEY-----
            MDECAQEEII6bEJ5xkJi/mASH3x9dd+nLKWBuvtImO19XwhPfhPSyoAoGCCqGSM49
            AwEH
            -----END EC PRIVATE KEY-----
            """;

    /** The warm-up runs in the background, where a failure would go unnoticed. */
    @Test
    void warmUpReachesTheVerification() {
        assertThatCode(SigningKey::warmUp).doesNotThrowAnyException();
    }

    @Test
    void verifiesOnlyItsOwnSignatures() throws Exception {
        SigningKey key = SigningKey.of(SigningKey.generate());
        SigningKey other = SigningKey.of(SigningKey.generate());

        JWSObject jws = JWSObject.parse(key.sign(Map.of("sub", "joe")));
        Base64URL[] parts = jws.getParsedParts();

        assertThat(key.verify(jws)).isTrue();
        assertThat(other.verify(jws)).isFalse();
        assertThat(key.verify(new JWSObject(parts[0], Base64URL.encode("[]"), parts[2]))).isFalse();
        for (int length : List.of(3, 64)) {
            Base64URL zeros = Base64URL.encode(new byte[length]);
            assertThat(key.verify(new JWSObject(parts[0], parts[1], zeros))).isFalse();
        }
        assertThat(key.kid()).hasSize(43).isNotEqualTo(other.kid());
    }

    @Test
    void signatureVerifiesWithPublicJwk() throws Exception {
        SigningKey key = SigningKey.of(SigningKey.generate());

        Signature verifier = Signature.getInstance("SHA256withECDSAinP1363Format");
        verifier.initVerify(
                KeyFactory.getInstance("EC")
                        .generatePublic(
                                new ECPublicKeySpec(
                                        new ECPoint(coordinate(key, "x"), coordinate(key, "y")),
                                        curve())));
        JWSObject jws = JWSObject.parse(key.sign(Map.of("sub", "joe")));
        verifier.update(jws.getSigningInput());

        assertThat(verifier.verify(jws.getSignature().decode())).isTrue();
    }

    private static BigInteger coordinate(SigningKey key, String name) {
        return new BigInteger(1, Base64.getUrlDecoder().decode((String) key.publicJwk().get(name)));
    }

    private static ECParameterSpec curve() throws Exception {
        var parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec("secp256r1"));
        return parameters.getParameterSpec(ECParameterSpec.class);
    }

    @Test
    void parsesSec1Key() throws Exception {
        SigningKey key = SigningKey.of(SEC1);

        assertThat(key.publicJwk())
                .containsEntry("kty", "EC")
                .containsEntry("crv", "P-256")
                .containsEntry("x", "f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU")
                .containsEntry("y", "x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0")
                .containsEntry("kid", key.kid())
                .containsEntry("use", "sig")
                .containsEntry("alg", "ES256")
                .doesNotContainKey("d");
        assertThat(key.toString()).isEqualTo("SigningKey[" + key.kid() + "]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "secret",
                "-----BEGIN PRIVATE KEY-----\nsecret\n-----END PRIVATE KEY-----\n",
                "-----BEGIN PRIVATE KEY-----\n!!!!\n-----END PRIVATE KEY-----\n",
                "-----BEGIN PRIVATE KEY-----\nMAA=\n-----END PRIVATE KEY-----\n",
                "-----BEGIN PUBLIC KEY-----\nMAA=\n-----END PUBLIC KEY-----\n",
                "-----BEGIN EC PRIVATE KEY-----\nMAA=\n-----END EC PRIVATE KEY-----\n"
            })
    void rejectsMalformedKeyWithoutRevealingIt(String text) {
        assertThatThrownBy(() -> SigningKey.of(text))
                .isInstanceOf(InvalidKeyException.class)
                .hasMessage("not a PEM-encoded P-256 private key")
                .hasNoCause();
    }

    @Test
    void rejectsOtherCurvesAndKeyTypes() throws Exception {
        var curve = KeyPairGenerator.getInstance("EC");
        curve.initialize(new ECGenParameterSpec("secp384r1"));
        for (KeyPairGenerator other : List.of(curve, KeyPairGenerator.getInstance("Ed25519"))) {
            String pem = Pem.encode(other.generateKeyPair().getPrivate());

            assertThatThrownBy(() -> SigningKey.of(pem)).isInstanceOf(InvalidKeyException.class);
        }
    }

    @Test
    void keyRingSkipsInvalidKeys() throws Exception {
        String first = SigningKey.generate();
        KeyRing ring = KeyRing.of("com.realm", List.of("secret", first, SEC1));

        assertThat(ring.keys()).hasSize(2);
        assertThat(ring.first().orElseThrow().kid()).isEqualTo(SigningKey.of(first).kid());
        assertThat(ring.find(SigningKey.of(SEC1).kid())).isPresent();
        assertThat(ring.find("another")).isEmpty();
        assertThat(ring.publicKeys()).hasSize(2);
        assertThat(KeyRing.of("com.realm", List.of()).first()).isEmpty();
    }

    @Test
    void verifiesTokenSignedByAnEarlierVersion() throws Exception {
        String token =
                "eyJhbGciOiJFUzI1NiIsImtpZCI6Im9LSXl3dkdVcFRWVHl4TVEzYndJSWVRVXVkZnJfQ2t"
                        + "MTWpDRTE5RUNELVUiLCJ0eXAiOiJKV1QifQ.eyJzdWIiOiJqb2UifQ.F2u-f5Moo7F0Cq4w"
                        + "KDBaqqj5jH_lawfo2uRDuNZWWCRH-r3igg9CxQNJhQfKItWWV3miUZH9fwzKsoTuETcBTw";
        SigningKey key = SigningKey.of(SEC1);
        Jws jws = Jws.parse(token).orElseThrow();

        assertThat(jws.kid()).isEqualTo(key.kid());
        assertThat(jws.isSignedBy(key)).isTrue();
        assertThat(jws.claims().get("sub").asString()).isEqualTo("joe");
        assertThat(Jws.parse(token + "!")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  | {"alg":"ES256","kid":"k"}
                    false | {"alg":"ES256","kid":"k","crit":["x"],"x":1}
                    false | {"alg":"ES256"}
                    false | {"alg":"ES384","kid":"k"}
                    false | {"alg":"HS256","kid":"k"}
                    false | {"alg":"none","kid":"k"}
                    false | null
                    """)
    void validatesHeaderOfCorrectlySignedToken(boolean isValid, String header) throws Exception {
        String input = Base64URL.encode(header) + "." + Base64URL.encode(DATA);
        Signature signer = Signature.getInstance("SHA256withECDSAinP1363Format");
        signer.initSign(
                KeyFactory.getInstance("EC")
                        .generatePrivate(new ECPrivateKeySpec(P256KeyParser.read(SEC1), curve())));
        signer.update(input.getBytes(StandardCharsets.US_ASCII));
        String token = input + "." + Base64URL.encode(signer.sign());
        SigningKey key = SigningKey.of(SEC1);

        assertThat(Jws.parse(token).filter(jws -> jws.isSignedBy(key)).isPresent())
                .isEqualTo(isValid);
    }
}
