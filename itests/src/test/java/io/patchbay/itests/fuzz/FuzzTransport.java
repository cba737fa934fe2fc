package io.patchbay.itests.fuzz;

import io.patchbay.itests.client.ClientConnection;
import io.patchbay.itests.client.Format;

import java.io.IOException;

/** Produces valid and malformed input for a transport. */
interface FuzzTransport {
    /** Connects and completes the handshake for the given format. */
    ClientConnection connect(int port, Format format) throws IOException;

    /** Opens a TCP connection without starting the handshake. */
    ClientConnection open(int port, Format format) throws IOException;

    /** Returns the client's handshake bytes, with random variations. */
    byte[] handshake(Format format, Mutator mutator);

    /** Frames a message correctly. */
    byte[] frame(Format format, byte[] message);

    /** Frames a message in an invalid or unusual way. */
    byte[] fuzzedFrames(Format format, byte[] message, Mutator mutator);
}
