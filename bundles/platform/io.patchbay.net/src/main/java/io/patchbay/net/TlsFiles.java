package io.patchbay.net;

import static io.patchbay.api.config.SettingsBinder.require;

import io.netty.handler.ssl.ClientAuth;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The TLS settings that every listener has. */
public record TlsFiles(
        @Setting(key = "tls.certificate.file")
                @Description(
                        "Comma-separated PEM files with certificate chains, which are reloaded"
                                + " when they change. If set, the listener accepts only TLS. A client gets"
                                + " the certificate for the host that it requests (SNI), or else the first.")
                List<Path> certificates,
        @Setting(key = "tls.key.file")
                @Description(
                        "Comma-separated PEM files with the unencrypted private keys, in the"
                                + " order of the certificates. A file may contain both.")
                List<Path> keys,
        @Setting(key = "tls.client.ca.file")
                @Description(
                        "PEM file with the CAs that are trusted for the certificates of peers.")
                Optional<Path> clientCa,
        @Setting(key = "tls.provider", byDefault = "auto")
                @Description(
                        "TLS implementation: `boringssl`, `jdk`, or `auto` for BoringSSL where it"
                                + " is usable.")
                TlsProvider provider) {

    static final String CERTIFICATE = "tls.certificate.file";
    static final String KEY = "tls.key.file";
    static final String CLIENT_CA = "tls.client.ca.file";

    public TlsFiles {
        requireCertificate(certificates, !keys.isEmpty(), KEY);
        requireCertificate(certificates, clientCa.isPresent(), CLIENT_CA);
        require(
                keys.size() == certificates.size(),
                KEY,
                "a PEM file for each entry of " + CERTIFICATE);
    }

    /**
     * Rejects an option that would have no effect, so that a listener is not cleartext by mistake.
     */
    static void requireCertificate(List<Path> certificates, boolean isOptionSet, String option) {
        require(
                !isOptionSet || !certificates.isEmpty(),
                CERTIFICATE,
                "a PEM file, because " + option + " is set");
    }

    /**
     * Combines the files with the policy of a listener. Returns empty if there is no certificate.
     *
     * @param versions the enabled TLS versions
     * @param alpn the ALPN protocol names (RFC 7301); empty to disable ALPN
     */
    public Optional<TlsSettings> with(
            ClientAuth clientAuth, List<String> versions, List<String> alpn) {
        if (certificates.isEmpty()) {
            return Optional.empty();
        }
        List<CertificateKeyFiles> pairs =
                IntStream.range(0, keys.size())
                        .mapToObj(i -> new CertificateKeyFiles(certificates.get(i), keys.get(i)))
                        .toList();
        return Optional.of(new TlsSettings(pairs, clientCa, clientAuth, versions, alpn, provider));
    }
}
