package io.patchbay.net;

/** The TLS implementation of a listener, as configured with {@code tls.provider}. */
public enum TlsProvider {
    /** BoringSSL if its library loads and it supports the listener's certificates, else the JDK. */
    AUTO,

    /** BoringSSL through netty-tcnative. The listener does not open if it cannot be used. */
    BORINGSSL,

    /** The default JSSE provider of the JDK. */
    JDK
}
