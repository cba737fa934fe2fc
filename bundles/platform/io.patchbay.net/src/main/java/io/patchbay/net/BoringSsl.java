package io.patchbay.net;

import io.netty.handler.ssl.OpenSsl;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether a listener can use BoringSSL. Loads the native library on first need. */
final class BoringSsl {
    private static final Logger LOG = LoggerFactory.getLogger(BoringSsl.class);

    private BoringSsl() {}

    /** Initialized on first access, so that a router without TLS does not load the library. */
    private static final class Library {
        static final boolean AVAILABLE = load();

        private Library() {}

        private static boolean load() {
            Throwable cause;
            try {
                cause = OpenSsl.unavailabilityCause();
            } catch (LinkageError e) {
                cause = e;
            }
            if (cause != null) {
                LOG.warn(
                        "Cannot load BoringSSL ({}); falling back to the slower JDK TLS provider."
                                + " If the temporary directory is mounted noexec, set the system"
                                + " property io.netty.native.workdir to another directory",
                        cause.toString());
            }
            return cause == null;
        }
    }

    /** Loads the native library if necessary, and logs once if that fails. Blocks. */
    static boolean isAvailable() {
        return Library.AVAILABLE;
    }

    /** Returns the feature of these certificates that only the JDK provider supports, if any. */
    static Optional<String> unsupportedFeature(
            SniCertificateSelector keys, List<X509Certificate> clientCas) {
        // Netty selects the certificate without regard to the client's signature algorithms.
        if (keys.hasAlternativeKeyTypes()) {
            return Optional.of("certificates with different key types for one host name");
        }
        return Stream.concat(keys.certificates().stream(), clientCas.stream())
                .filter(certificate -> !isSupported(certificate.getPublicKey()))
                .findFirst()
                .map(certificate -> "the key type of " + certificate.getSubjectX500Principal());
    }

    /** Accepts RSA, P-256 and P-384, which BoringSSL enables for both signing and verification. */
    private static boolean isSupported(PublicKey key) {
        if (key instanceof ECPublicKey ec) {
            int bits = ec.getParams().getCurve().getField().getFieldSize();
            return bits == 256 || bits == 384;
        }
        return key.getAlgorithm().equals("RSA");
    }
}
