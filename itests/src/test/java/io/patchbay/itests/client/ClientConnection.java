package io.patchbay.itests.client;

import io.patchbay.testsupport.Timeouts;

import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;

/**
 * A message-oriented connection over any transport. Any thread may send, but only one may receive.
 */
public interface ClientConnection extends Closeable {
    void send(byte[] message) throws IOException;

    /**
     * Waits for the next message, replying to pings in the meantime.
     *
     * @return the message, or {@code null} if the router has closed the connection
     * @throws java.net.SocketTimeoutException if nothing arrives within {@link #TIMEOUT_MS}
     */
    byte[] receive() throws IOException;

    /** Returns the underlying socket, for tests that violate the protocol. */
    Socket socket();

    /** Returns whether input is available for {@link #receive}, possibly only part of a message. */
    boolean ready() throws IOException;

    /**
     * The read timeout. It is shorter where tests have the machine to themselves, to check that a
     * router stays responsive.
     */
    int TIMEOUT_MS = Integer.getInteger("client.timeout.ms", Timeouts.WAIT_MILLIS);
}
