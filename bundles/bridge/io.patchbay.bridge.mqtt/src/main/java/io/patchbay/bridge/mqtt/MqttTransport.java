package io.patchbay.bridge.mqtt;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** A byte stream to a broker. Each instance connects once. */
interface MqttTransport {
    /** Blocks until connected, including any TLS and WebSocket handshake. */
    void connect() throws IOException;

    InputStream input() throws IOException;

    /** Returns an unbuffered stream. */
    OutputStream output() throws IOException;

    /** Closes the connection in any state and unblocks its streams. Called from any thread. */
    void close();
}
