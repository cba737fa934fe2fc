package io.patchbay.net.outbound;

import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies servers with the JDK's trust manager, and gives each rejection an {@link
 * OutboundException} as its cause. Thread-safe.
 */
final class ServerVerifier extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager delegate;

    /**
     * @param authorities the trusted CAs; if empty, those of the JVM
     */
    ServerVerifier(List<X509Certificate> authorities, boolean alsoTrustsJvm)
            throws GeneralSecurityException, IOException {
        if (authorities.isEmpty()) {
            delegate = trusting(null);
            return;
        }
        var trusted = new ArrayList<>(authorities);
        if (alsoTrustsJvm) {
            trusted.addAll(List.of(trusting(null).getAcceptedIssuers()));
        }
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (X509Certificate authority : trusted) {
            store.setCertificateEntry("ca" + store.size(), authority);
        }
        delegate = trusting(store);
    }

    private static X509ExtendedTrustManager trusting(@Nullable KeyStore store)
            throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    static boolean isCurrent(X509Certificate certificate) {
        Instant now = Instant.now();
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        try {
            delegate.checkServerTrusted(chain, type, engine);
        } catch (CertificateException e) {
            throw explain(chain, type, engine.getPeerHost(), e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        try {
            delegate.checkServerTrusted(chain, type, socket);
        } catch (CertificateException e) {
            throw explain(chain, type, ((SSLSocket) socket).getHandshakeSession().getPeerHost(), e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        delegate.checkServerTrusted(chain, type);
    }

    private CertificateException explain(
            X509Certificate[] chain, String type, String host, CertificateException failure) {
        X509Certificate server = chain[0];
        Reason reason;
        String problem;
        if (!isCurrent(server)) {
            reason = Reason.CERTIFICATE_EXPIRED;
            problem =
                    "has expired or is not yet valid; it is for %s to %s"
                            .formatted(
                                    server.getNotBefore().toInstant(),
                                    server.getNotAfter().toInstant());
        } else if (isTrustedForSomeHost(chain, type)) {
            reason = Reason.WRONG_HOST_NAME;
            problem = "does not match the host name " + host;
        } else if (lacksTrustAnchor(failure)) {
            reason = Reason.UNKNOWN_CA;
            problem =
                    "is issued by an unknown CA (%s); check tls_ca_file"
                            .formatted(chain[chain.length - 1].getIssuerX500Principal());
        } else {
            reason = Reason.TLS;
            problem = "is invalid: " + failure.getMessage();
        }
        String message = "the server's certificate " + problem.replaceAll("\\p{Cntrl}", "?");
        return new CertificateException(
                message, new OutboundException(reason, message, null, true));
    }

    private static boolean lacksTrustAnchor(CertificateException failure) {
        return switch (failure.getCause()) {
            case CertPathBuilderException unused -> true;
            // A trusted CA has the issuer's name, but not its key.
            case CertPathValidatorException invalid ->
                    invalid.getReason() == CertPathValidatorException.BasicReason.INVALID_SIGNATURE
                            || invalid.getIndex() < 0;
            case null, default -> false;
        };
    }

    private boolean isTrustedForSomeHost(X509Certificate[] chain, String type) {
        try {
            delegate.checkServerTrusted(chain, type);
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        throw new CertificateException("this context is only for clients");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, type);
    }
}
