package io.patchbay.net;

import java.nio.file.Path;

/**
 * A certificate and its key.
 *
 * @param certificate PEM file with the certificate chain
 * @param key PEM file with the private key, without a password
 */
public record CertificateKeyFiles(Path certificate, Path key) {}
