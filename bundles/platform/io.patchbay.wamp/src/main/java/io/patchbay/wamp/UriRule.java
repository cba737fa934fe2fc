package io.patchbay.wamp;

/**
 * The rules for validating URIs. Specification: Basic Profile, "Relaxed/Loose" and "Strict URIs".
 */
public enum UriRule {
    /** Allows everything except whitespace, {@code #}, empty components and unpaired surrogates. */
    LOOSE,
    /** Allows only lower-case letters, digits and {@code _} in components. */
    STRICT
}
