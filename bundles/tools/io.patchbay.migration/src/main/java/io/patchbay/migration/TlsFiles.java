package io.patchbay.migration;

import io.patchbay.pki.Pem;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;

/** Configures the certificate and key of a listener. */
final class TlsFiles {
    private TlsFiles() {}

    /** Adds the files to the settings, and reports those that the router could not load. */
    static void configure(
            Map<String, Object> listener, Path certificate, Path key, ImportResult result) {
        listener.put("tls.certificate.file", certificate);
        listener.put("tls.key.file", key);
        try {
            Pem.readPrivateKey(key, Pem.readCertificates(certificate)[0]);
        } catch (IOException | GeneralSecurityException e) {
            result.report(
                    "%s, %s (%s)".formatted(certificate, key, e),
                    "These TLS files cannot be loaded. The router does not start without a PEM certificate and its unencrypted key.");
        }
    }
}
