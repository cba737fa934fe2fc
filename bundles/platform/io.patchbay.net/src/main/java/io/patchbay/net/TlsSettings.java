package io.patchbay.net;

import io.netty.handler.ssl.ClientAuth;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The {@code tls.*} settings of a listener.
 *
 * @param keys one or more certificates with their keys, selected by SNI; the first is the default
 * @param clientCa the PEM file with the CAs trusted for client certificates
 * @param protocols the enabled TLS versions
 * @param applicationProtocols the ALPN protocol names (RFC 7301); empty to disable ALPN
 * @param provider the TLS implementation of the listener
 */
public record TlsSettings(
        List<CertificateKeyFiles> keys,
        Optional<Path> clientCa,
        ClientAuth clientAuth,
        List<String> protocols,
        List<String> applicationProtocols,
        TlsProvider provider) {}
