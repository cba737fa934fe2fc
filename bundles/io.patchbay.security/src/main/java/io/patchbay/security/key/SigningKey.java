package io.patchbay.security.key;

import io.patchbay.support.crypto.Pem;

import org.bouncycastle.asn1.sec.SECNamedCurves;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A realm's P-256 signing key for ES256 (RFC 7518, section 3.4). Only the public key is exposed.
 * Thread-safe.
 */
public final class SigningKey {
    /** The JOSE algorithm name. */
    public static final String ALGORITHM = "ES256";

    private static final String CURVE = "secp256r1";
    private static final String SIGNATURE = "SHA256withECDSAinP1363Format";
    private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

    private final PrivateKey privateKey;
    private final PublicKey publicKey;
    private final Map<String, Object> jwk;
    private final String kid;

    private SigningKey(BigInteger scalar) throws GeneralSecurityException {
        X9ECParameters curve = SECNamedCurves.getByOID(SECObjectIdentifiers.secp256r1);
        if (scalar.signum() <= 0 || scalar.compareTo(curve.getN()) >= 0) {
            throw new InvalidKeyException("the private scalar is out of range");
        }
        var point = new FixedPointCombMultiplier().multiply(curve.getG(), scalar).normalize();
        var parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec(CURVE));
        var specification = parameters.getParameterSpec(ECParameterSpec.class);
        KeyFactory keyFactory = KeyFactory.getInstance("EC");
        this.privateKey = keyFactory.generatePrivate(new ECPrivateKeySpec(scalar, specification));
        this.publicKey =
                keyFactory.generatePublic(
                        new ECPublicKeySpec(
                                new ECPoint(
                                        point.getAffineXCoord().toBigInteger(),
                                        point.getAffineYCoord().toBigInteger()),
                                specification));
        String x = BASE64.encodeToString(point.getAffineXCoord().getEncoded());
        String y = BASE64.encodeToString(point.getAffineYCoord().getEncoded());
        this.kid = thumbprint(x, y);
        this.jwk = jwk(kid, x, y);
    }

    /** Computes the JWK thumbprint (RFC 7638). */
    private static String thumbprint(String x, String y) throws GeneralSecurityException {
        String canonicalJwk =
                "{\"crv\":\"P-256\",\"kty\":\"EC\",\"x\":\"%s\",\"y\":\"%s\"}".formatted(x, y);
        return BASE64.encodeToString(
                MessageDigest.getInstance("SHA-256")
                        .digest(canonicalJwk.getBytes(StandardCharsets.US_ASCII)));
    }

    private static Map<String, Object> jwk(String kid, String x, String y) {
        var jwk = new LinkedHashMap<String, Object>();
        jwk.put("kty", "EC");
        jwk.put("crv", "P-256");
        jwk.put("x", x);
        jwk.put("y", y);
        jwk.put("kid", kid);
        jwk.put("use", "sig");
        jwk.put("alg", ALGORITHM);
        return Map.copyOf(jwk);
    }

    /** Generates a private key and returns it as PEM. */
    public static String generate() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(CURVE));
            return Pem.encode(generator.generateKeyPair().getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // available in every JDK
        }
    }

    /**
     * Parses a PEM key in PKCS #8 or SEC 1 format.
     *
     * @throws InvalidKeyException if it is not a P-256 private key; the message contains no key
     *     material
     */
    public static SigningKey of(String pem) throws InvalidKeyException {
        try {
            return new SigningKey(P256KeyParser.read(pem));
        } catch (IOException | GeneralSecurityException e) {
            throw new InvalidKeyException("not a PEM-encoded P-256 private key");
        }
    }

    /** Returns the key ID, which is the thumbprint of the public key (RFC 7638). */
    public String kid() {
        return kid;
    }

    /** Returns the public key as a JSON Web Key (RFC 7517). */
    public Map<String, Object> publicJwk() {
        return jwk;
    }

    /** Returns a 64-byte signature in JWS format. Takes a few hundred microseconds. */
    public byte[] sign(byte[] data) {
        try {
            Signature signature = Signature.getInstance(SIGNATURE);
            signature.initSign(privateKey);
            signature.update(data);
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Failed to sign with a validated ES256 key", e);
        }
    }

    /** Verifies a signature. Takes a few hundred microseconds. */
    public boolean verify(byte[] data, byte[] signature) {
        try {
            Signature verifier = Signature.getInstance(SIGNATURE);
            verifier.initVerify(publicKey);
            verifier.update(data);
            return verifier.verify(signature);
        } catch (SignatureException e) {
            return false; // malformed signature
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Failed to verify with a validated ES256 key", e);
        }
    }

    @Override
    public String toString() {
        return "SigningKey[" + kid + "]";
    }
}
