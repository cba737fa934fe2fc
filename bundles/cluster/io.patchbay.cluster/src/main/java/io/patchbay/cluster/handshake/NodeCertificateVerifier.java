package io.patchbay.cluster.handshake;

import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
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
        List<X509Certificate> chain = info.peerCertificates();
        List<Object> names = chain.isEmpty() ? List.of() : namesOf(chain.getFirst());
        if (info.secure() && !names.contains(name) && !names.contains("*")) {
            throw Reason.CERTIFICATE.exception(
                    "the peer certificate does not match the node name " + name);
        }
    }

    /** Returns the common names and DNS names of a certificate. */
    private static List<Object> namesOf(X509Certificate certificate) {
        var names = new ArrayList<Object>();
        try {
            for (Rdn rdn :
                    new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (rdn.getType().equalsIgnoreCase("CN")) {
                    names.add(rdn.getValue());
                }
            }
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            if (alternatives != null) {
                alternatives.stream()
                        .filter(entry -> entry.get(0).equals(SAN_DNS_NAME))
                        .forEach(entry -> names.add(entry.get(1)));
            }
        } catch (InvalidNameException | CertificateParsingException e) {
            // An unreadable name matches no node.
        }
        return names;
    }
}
