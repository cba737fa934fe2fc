package io.patchbay.auth.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Extracts the subject names from an X.509 certificate. */
final class CertificateNames {
    /** The subject alternative name types rfc822Name, dNSName and URI (RFC 5280). */
    private static final Set<Integer> SAN_TYPES = Set.of(1, 2, 6);

    private CertificateNames() {}

    /** Returns the subject's common names, followed by its alternative names. */
    static List<String> of(X509Certificate certificate) {
        var names = new ArrayList<String>();
        addCommonNames(certificate, names);
        addAlternativeNames(certificate, names);
        // In lower case, a character such as the Kelvin sign would become another user's letter.
        names.removeIf(name -> !Normalizer.isNormalized(name, Normalizer.Form.NFC));
        return names;
    }

    private static void addCommonNames(X509Certificate certificate, List<String> names) {
        try {
            var subject = new LdapName(certificate.getSubjectX500Principal().getName());
            for (Rdn rdn : subject.getRdns()) {
                if (rdn.getType().equalsIgnoreCase("CN") && rdn.getValue() instanceof String name) {
                    names.add(name);
                }
            }
        } catch (InvalidNameException e) {
            throw new IllegalStateException(e); // LdapName can parse any X500Principal name
        }
    }

    private static void addAlternativeNames(X509Certificate certificate, List<String> names) {
        Collection<List<?>> alternatives;
        try {
            alternatives = certificate.getSubjectAlternativeNames();
        } catch (CertificateParsingException e) {
            return; // treat as having no alternative names
        }
        if (alternatives != null) {
            for (List<?> entry : alternatives) {
                if (entry.get(0) instanceof Integer type
                        && SAN_TYPES.contains(type)
                        && entry.get(1) instanceof String name) {
                    names.add(name);
                }
            }
        }
    }
}
