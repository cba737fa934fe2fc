package io.patchbay.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.testsupport.StubSharedMessage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Timeouts on a channel whose clock and socket the test controls. */
class SlowPeerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private long window;
    private boolean timedOut;
    private final EmbeddedChannel channel =
            new EmbeddedChannel() {
                @Override
                protected void doWrite(ChannelOutboundBuffer out) {
                    while (window > 0 && out.current() instanceof ByteBuf next) {
                        long bytes = Math.min(window, next.readableBytes());
                        window -= bytes;
                        out.removeBytes(bytes);
                    }
                }
            };
    private final NettyLoop loop =
            new NettyLoop(channel.eventLoop(), IoTransport.nio(), 0, 1, new LargeMessageLimiter(0));
    private final NettyConnection connection =
            new NettyConnection(
                    channel,
                    loop,
                    new ConnectionInfo("test", "test", new InetSocketAddress(0), false, List.of()),
                    Integer.MAX_VALUE) {
                @Override
                protected void writeHeader(ByteBuf out, int messageLength) {}
            };

    @BeforeEach
    void freezeTime() {
        channel.freezeTime();
        channel.pipeline()
                .addLast(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void exceptionCaught(
                                    ChannelHandlerContext context, Throwable cause) {
                                // Closing the channel fails the writes that are still queued.
                                if (!(cause instanceof ClosedChannelException)) {
                                    context.fireExceptionCaught(cause);
                                }
                            }
                        });
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
        loop.release();
    }

    @Test
    void partialWritesCountWhileTheQueueGrows() {
        send(100_000);
        for (int i = 1; i <= 5; i++) {
            send(1000);
            run(1, 10);
            assertThat(connection.writtenBytes()).isEqualTo(10L * i);
        }
    }

    @Test
    void copiesOneChunkOfASharedMessageAtATime() {
        var message = new StubSharedMessage(new byte[1_000_000]);
        connection.send(message);
        run(3, 100_000);

        assertThat(connection.writtenBytes()).isBetween(300_000L, 310_000L);
        assertThat(connection.pendingBytes() - connection.pendingSharedBytes())
                .isLessThan(OutputBacklog.CHUNK_BYTES + 1000);
        assertThat(message.wasDeferred()).isTrue();
        assertThat(message.releases()).isZero();

        run(3, 1_000_000);
        assertThat(connection.pendingBytes()).isZero();
        assertThat(message.releases()).isOne();
    }

    @Test
    void sharedMessageWaitsForMemory() {
        var message = new StubSharedMessage(new byte[100_000]);
        message.setMayCopy(false);
        connection.send(message);
        run(2, 1_000_000);
        assertThat(connection.writtenBytes()).isZero();

        message.setMayCopy(true);
        run(2, 1_000_000);

        assertThat(connection.pendingBytes()).isZero();
    }

    @Test
    void releasesSharedMessagesThatItCannotSend() {
        var message = new StubSharedMessage(new byte[100_000]);
        connection.send(message);
        run(1, 10);

        connection.onDisconnected();
        connection.send(message);

        assertThat(message.releases()).isEqualTo(2);
    }

    @Test
    void heartbeatSleepsUntilThePeerHasBeenIdleForTheInterval() {
        var pings = new AtomicInteger();
        Duration interval = TIMEOUT.multipliedBy(3);
        var heartbeat =
                new Heartbeat(connection, interval, TIMEOUT, pings::incrementAndGet, () -> {});
        assertThat(channel.runScheduledPendingTasks()).isEqualTo(interval.toNanos());

        run(5, 0);
        heartbeat.onDataReceived();
        run(29, 0);
        assertThat(pings).hasValue(0);
        run(1, 0);
        assertThat(pings).hasValue(1);

        heartbeat.onDataReceived();
        assertThat(channel.runScheduledPendingTasks()).isEqualTo(interval.toNanos());
    }

    @Test
    void pingBehindDataTimesOutOnlyWithoutProgress() {
        startHeartbeat();
        send(4_000_000);
        run(300, 10_000);
        assertThat(timedOut).isFalse();
        run(140, 0);
        assertThat(timedOut).isTrue();
    }

    @Test
    void dataInNetworkBuffersExtendsThePingTimeout() {
        startHeartbeat();
        send(3_000_000);
        run(100, 4_000_000);
        assertThat(timedOut).isFalse();
        run(70, 4_000_000);
        assertThat(timedOut).isTrue();
    }

    @Test
    void dataAfterThePingDoesNotKeepADeadPeerConnected() {
        startHeartbeat();
        for (int i = 0; i < 50; i++) {
            send(100);
            run(1, 1000);
        }
        assertThat(timedOut).isTrue();
    }

    @Test
    void orderlyCloseWaitsWhileThePeerReads() {
        connection.markAuthenticated();
        send(1_000_000);
        connection.close(CloseReason.NORMAL);
        run(60, 10_000);
        assertThat(channel.isOpen()).isTrue();
        run(21, 0);
        assertThat(channel.isOpen()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true, 10000, false", "true, 10, true", "false, 10000, true"})
    void uploadTimeoutDependsOnProgress(
            boolean authenticated, int bytesPerSecond, boolean expected) {
        if (authenticated) {
            connection.markAuthenticated();
        }
        var loops = new EventLoops(Map.of("io.threads", 1));
        TrafficCounters.PerLoop traffic = new TrafficCounters(loops).forLoop(loop);
        loops.close();
        channel.pipeline()
                .addLast(
                        new FrameHandler(connection, traffic, TIMEOUT) {
                            @Override
                            protected void read(ByteBuf in) {
                                scheduleFrameTimeout();
                            }

                            @Override
                            protected boolean hasPartialInput() {
                                return true;
                            }

                            @Override
                            protected void onFrameTimeout() {
                                timedOut = true;
                            }

                            @Override
                            protected int countBufferedFrames() {
                                return 0;
                            }
                        });
        for (int i = 0; i < 60; i++) {
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytesPerSecond]));
            run(1, 0);
        }
        assertThat(timedOut).isEqualTo(expected);
    }

    private void startHeartbeat() {
        connection.markAuthenticated();
        new Heartbeat(
                connection, TIMEOUT.multipliedBy(3), TIMEOUT, () -> send(2), () -> timedOut = true);
    }

    private void send(int bytes) {
        connection.send(new byte[bytes], bytes, new byte[0], 0, 0);
    }

    private void run(int seconds, int bytesPerSecond) {
        for (int i = 0; i < seconds; i++) {
            channel.runPendingTasks();
            window = bytesPerSecond;
            channel.flush();
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runPendingTasks();
        }
    }
}
