package io.patchbay.itests.fuzz;

import io.patchbay.itests.client.ClientConnection;
import io.patchbay.itests.client.Format;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * A single connection that usually starts correctly and then sends malformed input. The router's
 * responses must still be well-formed.
 */
final class FuzzClient {
    private static final int MAX_STEPS = 40;

    private static final Duration READ_WAIT = Duration.ofMillis(5);

    /** The layer to mutate. The other layers stay valid so that the input reaches deeper code. */
    private enum MutationTarget {
        /** Messages are well-formed but may contain unusual values. */
        NONE,
        MESSAGES,
        BYTES,
        FRAMES,
        STREAM
    }

    private final FuzzTransport transport;
    private final int port;
    private final Format format;
    private final Random random;
    private final Mutator mutator;
    private final MessageGenerator generator;
    private final MutationTarget target;
    private int messages;

    /**
     * Creates a client.
     *
     * @param seed the seed of all its random choices
     */
    FuzzClient(FuzzTransport transport, int port, Format format, long seed) {
        this.transport = transport;
        this.port = port;
        this.format = format;
        this.random = new Random(seed);
        this.mutator = new Mutator(random);
        this.generator = new MessageGenerator(mutator);
        this.target = mutator.any(MutationTarget.values());
    }

    /**
     * Connects, sends fuzzed input and disconnects. The router may close the connection at any
     * time.
     *
     * @return the number of messages sent
     * @throws RuntimeException if the router sends a malformed message
     */
    int run() {
        try {
            if (mutator.oneIn(5)) {
                runWithFuzzedHandshake();
            } else {
                runWithValidHandshake();
            }
        } catch (IOException e) {
            // The router is allowed to reject or close the connection.
        }
        return messages;
    }

    /** Fuzzes the transport handshake as well, and discards all responses. */
    private void runWithFuzzedHandshake() throws IOException {
        try (ClientConnection connection = transport.open(port, format)) {
            byte[] handshake = transport.handshake(format, mutator);
            send(connection, mutator.oneIn(2) ? mutator.bytes(handshake) : handshake);
            for (int i = random.nextInt(MAX_STEPS); i > 0; i--) {
                send(
                        connection,
                        frames(i == MAX_STEPS - 1 ? MessageGenerator.hello() : generator.next()));
                discardInput(connection);
            }
            disconnect(connection);
        }
    }

    private void runWithValidHandshake() throws IOException {
        try (ClientConnection connection = transport.connect(port, format)) {
            List<Object> hello = MessageGenerator.hello();
            send(
                    connection,
                    mutator.oneIn(6)
                            ? frames(hello)
                            : transport.frame(format, format.write(hello)));
            for (int i = random.nextInt(MAX_STEPS); i > 0; i--) {
                readAvailable(connection);
                send(connection, frames(generator.next()));
            }
            readAvailable(connection);
            disconnect(connection);
        }
    }

    /** Encodes and frames a message, occasionally mutating the target layer. */
    private byte[] frames(List<Object> message) {
        messages++;
        boolean mutate = mutator.oneIn(3);
        byte[] bytes =
                format.write(
                        mutate && target == MutationTarget.MESSAGES
                                ? mutator.mutateMessage(message)
                                : message);
        if (mutate && target == MutationTarget.BYTES) {
            bytes = mutator.bytes(bytes);
        }
        byte[] frames =
                mutate && target == MutationTarget.FRAMES
                        ? transport.fuzzedFrames(format, bytes, mutator)
                        : transport.frame(format, bytes);
        return mutate && target == MutationTarget.STREAM ? mutator.bytes(frames) : frames;
    }

    /** Sends the bytes in one or more randomly sized writes. */
    private void send(ClientConnection connection, byte[] bytes) throws IOException {
        OutputStream out = connection.socket().getOutputStream();
        int offset = 0;
        while (mutator.oneIn(3) && offset < bytes.length) {
            int length = random.nextInt(bytes.length - offset + 1);
            out.write(bytes, offset, length);
            offset += length;
        }
        out.write(bytes, offset, bytes.length - offset);
    }

    /** Reads the available messages, occasionally waiting briefly for one. */
    private void readAvailable(ClientConnection connection) throws IOException {
        long deadline = System.nanoTime() + (mutator.oneIn(8) ? READ_WAIT.toNanos() : 0);
        while (!connection.ready() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(READ_WAIT.toNanos() / 20);
        }
        while (connection.ready()) {
            byte[] message = connection.receive();
            if (message == null) {
                throw new IOException("Connection closed by the router");
            }
            generator.onMessage(format.read(message));
        }
    }

    private static void discardInput(ClientConnection connection) throws IOException {
        InputStream in = connection.socket().getInputStream();
        in.skipNBytes(in.available());
    }

    private void disconnect(ClientConnection connection) throws IOException {
        switch (random.nextInt(4)) {
            case 0 -> connection.socket().setSoLinger(true, 0); // close with a TCP reset
            case 1 -> connection.socket().shutdownOutput();
            default -> {}
        }
    }
}
