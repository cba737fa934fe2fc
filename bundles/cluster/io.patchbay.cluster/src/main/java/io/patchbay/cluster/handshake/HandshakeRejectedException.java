package io.patchbay.cluster.handshake;

import java.util.Locale;
import java.util.Objects;

/** Signals that a link handshake was rejected or failed. The message is intended for operators. */
public final class HandshakeRejectedException extends Exception {
    private static final long serialVersionUID = 1;

    /**
     * The category of a rejection. Its lower-case name is sent to the peer and used as a metric
     * label.
     */
    public enum Reason {
        /** The input is not a valid handshake message. */
        MALFORMED,
        /** Only one side uses TLS, or the peer could not be authenticated. */
        CERTIFICATE,
        CLUSTER,
        VERSION,
        /** The request does not echo this connection's nonce. */
        REPLAYED,
        /** A node with the same name is already connected. */
        NAME_TAKEN,
        TIMEOUT,
        TOO_MANY,
        /** The node connected to itself. */
        SELF,
        /** A transient condition: the peer should retry. */
        NOT_NOW;

        /** Returns whether the rejection should be counted and logged. */
        boolean isError() {
            return this != SELF && this != NOT_NOW;
        }

        public HandshakeRejectedException exception(String message) {
            return new HandshakeRejectedException(this, message, "");
        }

        public String label() {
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

    HandshakeRejectedException(Reason reason, String message, String responder) {
        super(message, null, false, false);
        this.reason = reason;
        this.responder = responder;
    }

    /** Creates the exception for a failed TLS handshake. */
    public static HandshakeRejectedException tlsFailure(Throwable cause) {
        String detail = Objects.toString(cause.getMessage(), "the peer closed the connection");
        return Reason.CERTIFICATE.exception("TLS handshake failed: " + detail);
    }

    public Reason reason() {
        return reason;
    }

    /** Returns the name of the remote node that refused the connection; empty if unknown. */
    public String responder() {
        return responder;
    }
}
