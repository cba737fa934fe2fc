package io.patchbay.security.key;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.util.Base64URL;

import io.patchbay.json.Json;
import io.patchbay.pki.Pem;
import io.patchbay.spi.token.TokenAuthority;

import org.bouncycastle.asn1.sec.SECNamedCurves;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.Map;

/**
 * A realm's P-256 signing key for ES256 (RFC 7518, section 3.4). Only the public key is exposed.
 * Thread-safe.
 */
public final class SigningKey implements TokenAuthority.Signer {
    private final ECKey publicKey;
    private final ECDSASigner signer;
    private final ECDSAVerifier verifier;

    private SigningKey(BigInteger scalar) throws InvalidKeyException, JOSEException {
        X9ECParameters curve = SECNamedCurves.getByOID(SECObjectIdentifiers.secp256r1);
        if (scalar.signum() <= 0 || scalar.compareTo(curve.getN()) >= 0) {
            throw new InvalidKeyException("the private scalar is out of range");
        }
        var point = new FixedPointCombMultiplier().multiply(curve.getG(), scalar).normalize();
        Base64URL x = Base64URL.encode(point.getAffineXCoord().getEncoded());
        Base64URL y = Base64URL.encode(point.getAffineYCoord().getEncoded());
        ECKey key =
                new ECKey.Builder(Curve.P_256, x, y)
                        .d(Base64URL.encode(scalar))
                        .keyUse(KeyUse.SIGNATURE)
                        .algorithm(JWSAlgorithm.ES256)
                        .keyIDFromThumbprint()
                        .build();
        this.publicKey = key.toPublicJWK();
        this.signer = new ECDSASigner(key);
        this.verifier = new ECDSAVerifier(publicKey);
    }

    /** Generates a private key and returns it as PEM. */
    public static String generate() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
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
        } catch (IOException | GeneralSecurityException | JOSEException e) {
            throw new InvalidKeyException("not a PEM-encoded P-256 private key");
        }
    }

    /**
     * Signs and verifies with a temporary key. The first use of P-256 loads classes and computes
     * tables, which would otherwise block the event loop of the first login with a token.
     */
    public static void warmUp() {
        try {
            SigningKey key = of(generate());
            if (Jws.parse(key.sign(Map.of())).filter(jws -> jws.isSignedBy(key)).isEmpty()) {
                throw new IllegalStateException("a new P-256 key rejects its own signature");
            }
        } catch (InvalidKeyException e) {
            throw new IllegalStateException(e); // the key was just generated
        }
    }

    /** Returns the key ID, which is the thumbprint of the public key (RFC 7638). */
    @Override
    public String kid() {
        return publicKey.getKeyID();
    }

    /** Returns the public key as a JSON Web Key (RFC 7517). */
    public Map<String, Object> publicJwk() {
        return publicKey.toJSONObject();
    }

    @Override
    public String sign(Map<String, Object> claims) {
        var header =
                new JWSHeader.Builder(JWSAlgorithm.ES256).type(JOSEObjectType.JWT).keyID(kid());
        var jws = new JWSObject(header.build(), new Payload(Json.canonical(claims)));
        try {
            jws.sign(signer);
            return jws.serialize();
        } catch (JOSEException e) {
            throw new IllegalStateException("Failed to sign with a validated ES256 key", e);
        }
    }

    /** Verifies an ES256 signature. Takes a few hundred microseconds. */
    public boolean verify(JWSObject jws) {
        try {
            return jws.verify(verifier);
        } catch (JOSEException e) {
            return false; // another algorithm
        }
    }

    @Override
    public String toString() {
        return "SigningKey[" + kid() + "]";
    }
}
