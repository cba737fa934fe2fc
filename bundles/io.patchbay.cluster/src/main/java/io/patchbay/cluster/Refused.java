package io.patchbay.cluster;

import java.util.Locale;

/** A node may not come in, or not now; the message says why, for an operator. */
final class Refused extends Exception {
    private static final long serialVersionUID = 1;

    /** Kinds of reasons, as counted. */
    enum Reason {
        /** What came is nothing that a node says. */
        MALFORMED,
        /** One side speaks TLS and the other does not, or no certificate suits. */
        CERTIFICATE,
        CLUSTER,
        VERSION,
        /** A greeting that answers another question than the one asked. */
        REPLAYED,
        /** A node of that name is there. */
        NAME_TAKEN,
        TIMEOUT,
        TOO_MANY,
        /** The node has dialed itself. */
        SELF,
        /** Nothing is wrong: who greets is called back, or to come again. */
        NOT_NOW;

        /** Whether somebody has done something wrong. */
        boolean isFault() {
            return this != SELF && this != NOT_NOW;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        static Reason of(String label) {
            for (Reason reason : values()) {
                if (reason.label().equals(label)) {
                    return reason;
                }
            }
            return MALFORMED;
        }
    }

    private final Reason reason;
    private final String responder;

    Refused(Reason reason, String message) {
        this(reason, message, "");
    }

    Refused(Reason reason, String message, String responder) {
        super(message, null, false, false);
        this.reason = reason;
        this.responder = responder;
    }

    /** The two sides could not agree on TLS. */
    static Refused insecure(Throwable cause) {
        String why = cause.getMessage();
        return new Refused(
                Reason.CERTIFICATE,
                "no TLS with it: " + (why == null ? "it closed the connection" : why));
    }

    Reason reason() {
        return reason;
    }

    /** Returns the name of the remote node that refused the connection; empty if unknown. */
    String responder() {
        return responder;
    }
}
