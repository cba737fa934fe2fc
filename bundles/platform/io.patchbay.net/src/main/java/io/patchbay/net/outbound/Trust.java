package io.patchbay.net.outbound;

/** The server certificates that a connection accepts. */
public enum Trust {
    /** Those of the CA file, or of the JVM's trust store if there is none. */
    CONFIGURED,

    /** Those of both. A service with a private CA often gets its tokens from a public provider. */
    CONFIGURED_AND_JVM,

    /** All, for any host name. */
    ANY
}
