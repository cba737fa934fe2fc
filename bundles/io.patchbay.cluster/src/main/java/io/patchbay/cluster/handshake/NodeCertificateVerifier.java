package io.patchbay.cluster.handshake;

import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;

import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * Verifies that a peer's certificate matches its node name. TLS has already validated the chain
 * against the cluster CA; in addition, the common name or a DNS subject alternative name must be
 * the node name or {@code *}.
 */
final class NodeCertificateVerifier {
    private static final int SAN_DNS_NAME = 2;

    private NodeCertificateVerifier() {}

    /**
     * Verifies the peer certificate. Does nothing for plaintext connections, which are loopback
     * only.
     */
    static void verify(ConnectionInfo info, String name) throws HandshakeRejectedException {
        if (info.secure()
                && (info.peerCertificates().isEmpty()
                        || !matches(info.peerCertificates().getFirst(), name))) {
            throw new HandshakeRejectedException(
                    Reason.CERTIFICATE,
                    "the peer certificate does not match the node name " + name);
        }
    }

    private static boolean matches(X509Certificate certificate, String name) {
        return hasCommonName(certificate, name) || hasDnsName(certificate, name);
    }

    private static boolean hasCommonName(X509Certificate certificate, String name) {
        try {
            var subject = new LdapName(certificate.getSubjectX500Principal().getName());
            for (Rdn rdn : subject.getRdns()) {
                if (rdn.getType().equalsIgnoreCase("CN") && matches(rdn.getValue(), name)) {
                    return true;
                }
            }
            return false;
        } catch (InvalidNameException e) {
            return false;
        }
    }

    private static boolean hasDnsName(X509Certificate certificate, String name) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names != null
                    && names.stream()
                            .anyMatch(
                                    entry ->
                                            entry.get(0).equals(SAN_DNS_NAME)
                                                    && matches(entry.get(1), name));
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    private static boolean matches(Object certificateName, String name) {
        return certificateName.equals(name) || certificateName.equals("*");
    }
}
