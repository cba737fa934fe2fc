package io.patchbay.api.auth;

/** The types of credential that a user can have. */
public enum CredentialType {
    /** A password that the client sends in clear text. */
    PASSWORD,
    /** A key for WAMP-CRA. */
    CRA,
    /** Keys for WAMP-SCRAM. */
    SCRAM,
    /** Public keys for WAMP-Cryptosign. */
    KEY
}
