package io.patchbay.core.session;

import java.util.Locale;

/** A client role announced in HELLO. */
public enum ClientRole {
    PUBLISHER,
    SUBSCRIBER,
    CALLER,
    CALLEE;

    public String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
