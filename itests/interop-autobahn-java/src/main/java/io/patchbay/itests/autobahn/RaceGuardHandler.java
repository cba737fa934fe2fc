package io.patchbay.itests.autobahn;

import io.crossbar.autobahn.wamp.interfaces.ISerializer;
import io.crossbar.autobahn.wamp.interfaces.ITransport;
import io.crossbar.autobahn.wamp.interfaces.ITransportHandler;
import io.crossbar.autobahn.wamp.types.CloseDetails;

import java.util.concurrent.locks.LockSupport;

/**
 * A transport handler that works around two races in autobahn-java. The transport may report the
 * connection before it can send, which loses HELLO, and the session creates the future for WELCOME
 * only after sending HELLO.
 */
final class RaceGuardHandler implements ITransportHandler {
    private static final long POLL_INTERVAL_NANOS = 100_000;

    private final ITransportHandler session;
    private final Object joinLock = new Object();

    /**
     * Wraps a session.
     *
     * @param session a session whose listeners run on separate threads
     */
    RaceGuardHandler(ITransportHandler session) {
        this.session = session;
    }

    @Override
    public void onConnect(ITransport transport, ISerializer serializer) {
        Thread.startVirtualThread(() -> connect(transport, serializer));
    }

    private void connect(ITransport transport, ISerializer serializer) {
        while (!transport.isOpen()) {
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
        try {
            session.onConnect(transport, serializer);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Sends HELLO and blocks the delivery of inbound messages until that call returns. */
    void join(Runnable hello) {
        synchronized (joinLock) {
            hello.run();
        }
    }

    @Override
    public void onMessage(byte[] payload, boolean isBinary) throws Exception {
        synchronized (joinLock) {
            session.onMessage(payload, isBinary);
        }
    }

    @Override
    public void onLeave(CloseDetails details) {
        session.onLeave(details);
    }

    @Override
    public void onDisconnect(boolean wasClean) {
        session.onDisconnect(wasClean);
    }

    @Override
    public boolean isConnected() {
        return session.isConnected();
    }
}
