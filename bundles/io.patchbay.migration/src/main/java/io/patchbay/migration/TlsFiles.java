package io.patchbay.migration;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Configures the certificate and key of a listener. */
final class TlsFiles {
    private TlsFiles() {}

    /** Adds the files to the settings, and reports those that the router could not load. */
    static void configure(
            Map<String, Object> listener, Path certificate, Path key, ImportResult result) {
        listener.put("tls.certificate.file", certificate);
        listener.put("tls.key.file", key);
        String missing =
                "This TLS file cannot be read. The router does not start until it is provided.";
        if (!Files.isReadable(certificate)) {
            result.report(certificate.toString(), missing);
        }
        try {
            if (!Files.readString(key, StandardCharsets.ISO_8859_1).contains("BEGIN PRIVATE KEY")) {
                result.report(
                        key.toString(),
                        "TLS keys must be unencrypted PKCS #8. Convert this one with: openssl pkcs8 -topk8 -nocrypt");
            }
        } catch (IOException e) {
            result.report(key.toString(), missing);
        }
    }
}
