package io.patchbay.itests.fuzz;

import static io.patchbay.testsupport.Timeouts.await;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Connection;
import io.patchbay.net.EventLoops;
import io.patchbay.testkit.RecordingAcceptor;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testkit.StubSerializer;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/**
 * A target that sends each input to a real listener, which must close the connection afterwards. It
 * uses a Unix domain socket, because a fuzzer would exhaust the TCP ports.
 */
public abstract class SocketFuzzTarget extends FuzzTarget {
    protected final EventLoops loops = new EventLoops(Map.of("io.threads", 1));
    protected final RecordingAcceptor router =
            new RecordingAcceptor(StubSerializer.JSON, StubSerializer.MSGPACK);
    private Path socket;

    /** Opens the listener on a Unix domain socket. */
    protected abstract void listen(Path socket);

    @BeforeAll
    void start(@TempDir Path directory) {
        router.onMessage(SocketFuzzTarget::react);
        socket = directory.resolve("s");
        listen(socket);
    }

    @AfterAll
    void stop() {
        try {
            await().alias("release of all memory")
                    .until(() -> loops.unauthenticatedBudget().used() == 0);
        } finally {
            loops.close();
        }
    }

    /** Returns the configuration of a listener, as the file {@code etc/<name>.cfg} would. */
    protected static Map<String, Object> configuration(String name, Path socket) {
        return new HashMap<>(
                Map.of(
                        "patchbay.config.file",
                        "file:/etc/" + name + ".cfg",
                        "port",
                        "-1",
                        "unix.path",
                        socket.toString()));
    }

    protected static byte[] concat(byte[]... parts) {
        var bytes = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(bytes::writeBytes);
        return bytes.toByteArray();
    }

    protected final SocketChannel connect() throws IOException {
        return SocketChannel.open(UnixDomainSocketAddress.of(socket));
    }

    @Override
    protected void run(byte[] input) throws IOException {
        try (SocketChannel channel = connect()) {
            sendAndAwaitClose(channel, input);
        }
    }

    /** Sends the input in up to three parts, so that frames also arrive incomplete. */
    protected final void sendAndAwaitClose(SocketChannel channel, byte[] input) {
        var random = new Random(Arrays.hashCode(input));
        try {
            int from = 0;
            for (int to : random.ints(2, 0, input.length + 1).sorted().toArray()) {
                channel.write(ByteBuffer.wrap(input, from, to - from));
                awaitEventLoop();
                from = to;
            }
            channel.write(ByteBuffer.wrap(input, from, input.length - from));
            awaitEventLoop();
            channel.shutdownOutput();
            Channels.newInputStream(channel).transferTo(OutputStream.nullOutputStream());
        } catch (IOException reset) {
            // The listener may close the connection before it has read everything.
        }
        while (router.queuedHandlers() > 0) {
            router.nextHandler().awaitClosed();
        }
    }

    private void awaitEventLoop() {
        loops.workers().submit(() -> {}).syncUninterruptibly();
    }

    /** Echoes, pauses or closes, depending on the length of the message. */
    private static void react(RecordingConnectionHandler peer, byte[] message) {
        Connection connection = peer.connection();
        switch (message.length % 8) {
            case 0, 1 -> connection.send(message, message.length, message, 0, 0);
            case 2, 3 -> peer.send(message);
            case 4, 5 -> {
                connection.setReading(false);
                connection.loop().execute(() -> connection.setReading(true));
            }
            case 6 -> connection.close(CloseReason.NORMAL);
            default -> {}
        }
    }
}
