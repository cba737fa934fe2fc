package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.handler.ssl.OpenSslSession;
import io.netty.handler.ssl.SslHandler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLSession;

/** Computes the TLS channel bindings of a connection. */
final class TlsChannelBindings {
    private static final Logger LOG = LoggerFactory.getLogger(TlsChannelBindings.class);
    private static final String LABEL = "EXPORTER-Channel-Binding"; // RFC 9266, section 3
    private static final int LENGTH = 32;

    /** The JDK provider's keying material exporter; empty before Java 25. */
    private static final Optional<Method> EXPORT_METHOD = findExportMethod();

    private TlsChannelBindings() {}

    private static Optional<Method> findExportMethod() {
        try {
            return Optional.of(
                    ExtendedSSLSession.class.getMethod(
                            "exportKeyingMaterialData", String.class, byte[].class, int.class));
        } catch (NoSuchMethodException e) {
            return Optional.empty();
        }
    }

    /** Returns the binding data by channel binding type; empty without TLS. */
    static Map<String, byte[]> of(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            return Map.of();
        }
        SSLSession session = handler.engine().getSession();
        var bindings = new HashMap<String, byte[]>();
        endPoint(session).ifPresent(hash -> bindings.put("tls-server-end-point", hash));
        exporter(session).ifPresent(key -> bindings.put("tls-exporter", key));
        return Map.copyOf(bindings);
    }

    /**
     * Computes {@code tls-server-end-point}, the hash of the local certificate (RFC 5929 section
     * 4.1).
     */
    private static Optional<byte[]> endPoint(SSLSession session) {
        Certificate[] chain = session.getLocalCertificates();
        if (chain == null
                || chain.length == 0
                || !(chain[0] instanceof X509Certificate certificate)) {
            return Optional.empty();
        }
        try {
            var digest = MessageDigest.getInstance(hashAlgorithm(certificate));
            return Optional.of(digest.digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            String algorithm = certificate.getSigAlgName();
            LOG.debug("Channel binding tls-server-end-point is unavailable for {}", algorithm, e);
            return Optional.empty();
        }
    }

    /** Returns the hash algorithm of the certificate's signature, but at least SHA-256. */
    private static String hashAlgorithm(X509Certificate certificate) {
        String algorithm = certificate.getSigAlgName().toUpperCase(Locale.ROOT);
        if (algorithm.startsWith("SHA384")) {
            return "SHA-384";
        }
        return algorithm.startsWith("SHA512") ? "SHA-512" : "SHA-256";
    }

    /** Computes {@code tls-exporter} (RFC 9266), which netty-tcnative does not provide. */
    private static Optional<byte[]> exporter(SSLSession session) {
        if (EXPORT_METHOD.isEmpty()
                || session instanceof OpenSslSession
                || !(session instanceof ExtendedSSLSession)
                || !session.getProtocol().equals("TLSv1.3")) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    (byte[]) EXPORT_METHOD.get().invoke(session, LABEL, new byte[0], LENGTH));
        } catch (IllegalAccessException | InvocationTargetException e) {
            LOG.debug("Cannot compute channel binding tls-exporter; it will not be offered", e);
            return Optional.empty();
        }
    }
}
