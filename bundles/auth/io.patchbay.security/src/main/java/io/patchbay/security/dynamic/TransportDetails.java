package io.patchbay.security.dynamic;

import io.patchbay.api.transport.ConnectionInfo;

import org.jspecify.annotations.Nullable;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/** Describes a connection to dynamic authenticators and authorizers, with Crossbar's keys. */
public final class TransportDetails {
    private static final HexFormat FINGERPRINT = HexFormat.ofDelimiter(":").withUpperCase();
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private TransportDetails() {}

    public static Map<String, @Nullable Object> of(ConnectionInfo connection) {
        var details = new LinkedHashMap<String, @Nullable Object>();
        details.put("type", connection.transport());
        details.put("listener", connection.listener());
        details.put("channel_type", connection.secure() ? "tls" : "tcp");
        details.put("channel_framing", connection.transport());
        details.put("is_server", true);
        details.put("is_secure", connection.secure());
        details.put("secure", connection.secure());
        details.put("peer", peer(connection));
        details.put("address", connection.address().map(InetAddress::getHostAddress).orElse(null));
        details.put("channel_id", connection.channelBindingData());
        details.put("http_headers_received", connection.headers().toMap());
        List<X509Certificate> chain = connection.peerCertificates();
        Map<String, Object> certificate = chain.isEmpty() ? null : certificate(chain.getFirst());
        details.put("peer_cert", certificate);
        details.put("client_cert", certificate); // the key in Crossbar 21 and earlier
        return details;
    }

    private static String peer(ConnectionInfo connection) {
        if (connection.remote() instanceof InetSocketAddress socket
                && socket.getAddress() != null) {
            InetAddress address = socket.getAddress();
            return (address instanceof Inet4Address ? "tcp4:" : "tcp6:")
                    + address.getHostAddress()
                    + ':'
                    + socket.getPort();
        }
        return "unix:" + connection.remote();
    }

    @SuppressWarnings("JavaUtilDate") // X509Certificate has no accessors for instants.
    private static Map<String, Object> certificate(X509Certificate certificate) {
        Instant notAfter = certificate.getNotAfter().toInstant();
        return Map.of(
                "md5", fingerprint(certificate, "MD5"),
                "sha1", fingerprint(certificate, "SHA-1"),
                "sha256", fingerprint(certificate, "SHA-256"),
                "serial", certificate.getSerialNumber(),
                "version", certificate.getVersion() - 1L,
                "not_before", TIME.format(certificate.getNotBefore().toInstant()),
                "not_after", TIME.format(notAfter),
                "expired", notAfter.isBefore(Instant.now()),
                "subject", attributes(certificate.getSubjectX500Principal()),
                "issuer", attributes(certificate.getIssuerX500Principal()));
    }

    private static String fingerprint(X509Certificate certificate, String algorithm) {
        try {
            return FINGERPRINT.formatHex(
                    MessageDigest.getInstance(algorithm).digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot compute the " + algorithm + " fingerprint", e);
        }
    }

    private static Map<String, Object> attributes(X500Principal name) {
        var attributes = new LinkedHashMap<String, Object>();
        try {
            for (Rdn rdn : new LdapName(name.getName()).getRdns()) {
                if (rdn.getValue() instanceof String value) {
                    attributes.put(rdn.getType().toLowerCase(Locale.ROOT), value);
                }
            }
        } catch (InvalidNameException e) {
            throw new IllegalStateException(e); // LdapName can parse any X500Principal name
        }
        return attributes;
    }
}
