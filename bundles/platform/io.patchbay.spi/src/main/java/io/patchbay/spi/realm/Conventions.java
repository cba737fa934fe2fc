package io.patchbay.spi.realm;

/** The behavior of a realm where Crossbar contradicts the WAMP specification. */
public enum Conventions {
    SPECIFICATION,
    /**
     * {@code wamp.session.on_leave} has only the session ID, and {@code
     * wamp.session.kill_by_authrole} returns session IDs instead of a count.
     */
    CROSSBAR
}
