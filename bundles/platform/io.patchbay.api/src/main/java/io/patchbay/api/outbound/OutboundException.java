package io.patchbay.api.outbound;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A failed connection or request. The message names the cause for operators. It contains no
 * secrets, but may contain addresses, which clients should not see.
 */
public final class OutboundException extends IOException {
    private static final long serialVersionUID = 1;
    private static final int MAX_CAUSES = 20;

    /** The cause of a failure. */
    public enum Reason {
        /** The host is unknown or refuses the connection. */
        UNREACHABLE,
        /** The connection, including its handshakes, was not established in time. */
        CONNECT_TIMEOUT,
        /** The server was silent for too long, or its response did not arrive in time. */
        TIMEOUT,
        /** No trusted CA has issued the server's certificate. */
        UNKNOWN_CA,
        /** The server's certificate is for another host. */
        WRONG_HOST_NAME,
        /** The server's certificate has expired or is not yet valid. */
        CERTIFICATE_EXPIRED,
        /** The server asked for a client certificate, and then ended the connection. */
        CLIENT_CERTIFICATE,
        /** The server speaks another protocol, such as plain text instead of TLS. */
        WRONG_PROTOCOL,
        /** The TLS handshake failed for another reason. */
        TLS,
        /** The proxy is unreachable or refuses the tunnel. */
        PROXY,
        /** A PEM file, a secret or an access token is unavailable. */
        CREDENTIALS,
        /** The response body exceeds its limit. */
        TOO_LARGE,
        /** The connection ended before the response was complete. */
        CLOSED,
        /** The streamed request body failed, or the server was waiting for it. */
        REQUEST_BODY,
        /** This node has no file descriptors to spare for another connection to the server. */
        OVERLOADED
    }

    private final Reason reason;
    private final boolean isUnsent;

    /** Creates an exception for a request that the server may have received. */
    public OutboundException(Reason reason, String message) {
        this(reason, message, null, false);
    }

    /** Creates an exception; see {@link #isUnsent}. */
    public OutboundException(
            Reason reason, String message, @Nullable Throwable cause, boolean isUnsent) {
        super(message, cause);
        this.reason = reason;
        this.isUnsent = isUnsent;
    }

    /**
     * Returns the first exception of this type among a failure and its causes. If there is none,
     * wraps the innermost cause with the reason {@link Reason#CLOSED}.
     */
    public static OutboundException of(Throwable failure) {
        Throwable innermost = failure;
        for (Throwable cause :
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .toList()) {
            if (cause instanceof OutboundException found) {
                return found;
            }
            innermost = cause;
        }
        String message = Objects.requireNonNullElse(innermost.getMessage(), innermost.toString());
        return new OutboundException(Reason.CLOSED, message, failure, false);
    }

    public Reason reason() {
        return reason;
    }

    /** Returns whether one of the two timeouts has elapsed. */
    public boolean isTimeout() {
        return reason == Reason.TIMEOUT || reason == Reason.CONNECT_TIMEOUT;
    }

    /** Returns whether nothing of the request was sent, so that any request can be repeated. */
    public boolean isUnsent() {
        return isUnsent;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
