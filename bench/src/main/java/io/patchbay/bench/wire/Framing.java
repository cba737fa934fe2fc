package io.patchbay.bench.wire;

/**
 * The client-side handshake and message framing of a transport. May hold per-connection state. Not
 * thread-safe.
 */
public interface Framing {
    /** Returns the bytes that the client sends after connecting. */
    byte[] handshakeRequest();

    /** Returns whether the server sends one line of plaintext before a TLS handshake can start. */
    default boolean hasPlaintextGreeting() {
        return false;
    }

    /**
     * Reads the server's handshake response from {@code [from, to)}.
     *
     * @return the index after the response, or -1 if it is incomplete
     * @throws WireProtocolException if the server rejected the handshake
     */
    int readHandshakeResponse(byte[] data, int from, int to);

    /** Writes the frame header for a message of {@code length} bytes. */
    void beginFrame(ByteArrayBuilder out, int length);

    /** Completes a frame whose body was appended at {@code bodyStart} after {@link #beginFrame}. */
    void endFrame(ByteArrayBuilder out, int bodyStart);

    /** Appends a pong frame with the given ping payload. */
    void writePong(ByteArrayBuilder out, byte[] data, int from, int length);

    /**
     * Reads one frame from {@code [from, to)} and passes it to {@code sink}.
     *
     * @return the index after the frame, or {@code from} if it is incomplete
     */
    int readFrame(byte[] data, int from, int to, Sink sink);

    /** Receives frames; the bytes are valid during the call only. */
    interface Sink {
        void onMessage(byte[] data, int from, int length);

        void onPing(byte[] data, int from, int length);

        void onClose(String reason);
    }
}
