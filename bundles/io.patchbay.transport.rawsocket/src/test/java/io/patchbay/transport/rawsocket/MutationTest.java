package io.patchbay.transport.rawsocket;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.netty.buffer.ByteBufAllocator;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.testkit.RecordingAcceptor;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testkit.StubSerializer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Arrays;
import java.util.Random;

/** Fuzzes the transport with mutated frames while handlers echo, pause or close. */
@Timeout(180)
class MutationTest {
    private static final int CONNECTIONS = 1_000;
    private static final int MAX_FRAMES = 30;

    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final Random random = new Random(20_261_122);

    @BeforeEach
    void captureLogs() {
        logged.start();
        root().addAppender(logged);
    }

    @AfterEach
    void stopCapturingLogs() {
        root().detachAppender(logged);
    }

    @Test
    void survivesMutatedInputWithoutHangsErrorsOrLeaks() throws IOException {
        var router = new RecordingAcceptor(StubSerializer.MSGPACK);
        router.onMessage(MutationTest::react);
        try (var server =
                new RawSocketTestServer(
                        router, "frame.timeout.ms", "200", "message.limit.bytes", "65536")) {
            for (int i = 0; i < CONNECTIONS; i++) {
                sendMutatedFrames(server);
            }
            for (int i = router.queuedHandlers(); i > 0; i--) {
                router.nextHandler().awaitClosed();
            }
        }

        assertThat(logged.list).filteredOn(event -> event.getLevel() == Level.ERROR).isEmpty();
        assertNoLeak();
    }

    private void sendMutatedFrames(RawSocketTestServer server) throws IOException {
        try (RawClient client = RawClient.connect(server.address())) {
            client.write(mutate(new byte[] {0x7f, (byte) 0xf2, 0, 0}, 40));
            for (int frames = random.nextInt(MAX_FRAMES); frames > 0; frames--) {
                int type = random.nextInt(3);
                byte[] payload = new byte[random.nextInt(random.nextInt(20) == 0 ? 70_000 : 100)];
                random.nextBytes(payload);
                byte[] frame = RawClient.frame(type << 24 | payload.length, payload);
                client.write(mutate(frame, 60));
            }
        } catch (IOException closed) {
            // Expected for most connections.
        }
    }

    /** Flips a bit and truncates the data, each with a probability of {@code 1 / oneIn}. */
    private byte[] mutate(byte[] bytes, int oneIn) {
        if (random.nextInt(oneIn) == 0) {
            bytes[random.nextInt(Math.min(bytes.length, 4))] ^= (byte) (1 << random.nextInt(8));
        }
        return random.nextInt(oneIn) == 0
                ? Arrays.copyOf(bytes, random.nextInt(bytes.length))
                : bytes;
    }

    private static void react(RecordingConnectionHandler peer, byte[] message) {
        switch (message.length % 7) {
            case 0 -> peer.connection().send(message, message.length, message, 0, 0);
            case 1 -> {
                peer.connection().setReading(false);
                peer.connection().loop().execute(() -> peer.connection().setReading(true));
            }
            case 2 -> peer.send(message);
            case 3 -> {
                if (message.length % 5 == 0) {
                    peer.connection().close(CloseReason.NORMAL);
                }
            }
            default -> {}
        }
    }

    private void assertNoLeak() {
        for (int i = 0; i < 10; i++) {
            System.gc();
            // Netty reports leaked buffers during later allocations.
            ByteBufAllocator.DEFAULT.directBuffer(1).release();
        }
        assertThat(logged.list).filteredOn(event -> event.getMessage().contains("LEAK")).isEmpty();
    }

    private static Logger root() {
        return (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    }
}
