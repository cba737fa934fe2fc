package io.patchbay.api.auth;

/** The kinds of authentication token that a realm issues. */
public enum TokenKind {
    /** A ticket, which may be valid in several realms. */
    TICKET,
    /** An OAuth 2 access token. */
    ACCESS_TOKEN
}
