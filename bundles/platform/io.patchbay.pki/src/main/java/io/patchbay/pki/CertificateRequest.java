package io.patchbay.pki;

import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.time.Instant;
import java.util.Date;
import java.util.List;

/**
 * The contents of an X.509 certificate (RFC 5280) that is to be signed with an RSA, EC or EdDSA
 * key.
 *
 * @param hosts the DNS names and IP addresses of the subject; may be empty
 */
public record CertificateRequest(
        String commonName, PublicKey key, Instant notBefore, Instant notAfter, List<String> hosts) {

    private static final int SERIAL_NUMBER_BITS = 127;

    /**
     * Creates a self-signed CA certificate.
     *
     * @param privateKey the counterpart of {@link #key}
     */
    public X509Certificate selfSigned(PrivateKey privateKey)
            throws IOException, GeneralSecurityException {
        int usage = KeyUsage.keyCertSign | KeyUsage.cRLSign | KeyUsage.digitalSignature;
        X509v3CertificateBuilder builder =
                builder(subject())
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                        .addExtension(Extension.keyUsage, true, new KeyUsage(usage));
        return sign(builder, privateKey);
    }

    /** Creates a certificate for a TLS server and client, which cannot sign other certificates. */
    public X509Certificate signedBy(X509Certificate authority, PrivateKey authorityKey)
            throws IOException, GeneralSecurityException {
        var issuer = new JcaX509CertificateHolder(authority);
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        X509v3CertificateBuilder builder =
                builder(issuer.getSubject())
                        .addExtension(
                                Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                        .addExtension(
                                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
        // During a rotation, this distinguishes two CAs that have the same name.
        SubjectKeyIdentifier issuerKey =
                SubjectKeyIdentifier.fromExtensions(issuer.getExtensions());
        if (issuerKey != null) {
            var identifier = new AuthorityKeyIdentifier(issuerKey.getKeyIdentifier());
            builder.addExtension(Extension.authorityKeyIdentifier, false, identifier);
        }
        return sign(builder, authorityKey);
    }

    private X500Name subject() {
        return new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
    }

    private X509v3CertificateBuilder builder(X500Name issuer)
            throws IOException, GeneralSecurityException {
        var serial = new BigInteger(SERIAL_NUMBER_BITS, new SecureRandom());
        var builder =
                new JcaX509v3CertificateBuilder(
                        issuer, serial, Date.from(notBefore), Date.from(notAfter), subject(), key);
        SubjectKeyIdentifier identifier =
                new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key);
        builder.addExtension(Extension.subjectKeyIdentifier, false, identifier);
        if (!hosts.isEmpty()) {
            GeneralName[] names =
                    hosts.stream().map(CertificateRequest::hostName).toArray(GeneralName[]::new);
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
        }
        return builder;
    }

    private static GeneralName hostName(String host) {
        int type = IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName;
        return new GeneralName(type, host);
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey signingKey)
            throws GeneralSecurityException {
        try {
            var signer = new JcaContentSignerBuilder(signatureAlgorithm(signingKey));
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(signer.build(signingKey)));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
    }

    private static String signatureAlgorithm(PrivateKey signingKey) {
        if (signingKey instanceof EdECKey edwards) {
            return edwards.getParams().getName();
        }
        return signingKey.getAlgorithm().equals("EC") ? "SHA384withECDSA" : "SHA384withRSA";
    }
}
