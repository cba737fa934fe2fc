package io.patchbay.spi.session;

import io.patchbay.api.session.Session;
import io.patchbay.wamp.Message;

import org.osgi.annotation.versioning.ProviderType;

/**
 * An in-process session that exchanges WAMP messages directly, like a network client after WELCOME.
 * It suits message forwarders that do not need a completion stage per request.
 *
 * <p>Except for those of {@link Session}, its methods must be called on the event loop for which it
 * was opened.
 */
@ProviderType
public interface RawSession extends Session, AutoCloseable {
    /**
     * Sends a message to the router. The payload is borrowed only for the duration of the call.
     *
     * @throws RuntimeException if the message violates the protocol, which also ends the session
     */
    void send(Message.ToRouter message);

    /** Notifies the router that {@link RawSessionHandler#pendingBytes} has dropped to zero. */
    void drained();

    /** Leaves the realm and removes the session's registrations and subscriptions. */
    @Override
    void close();
}
