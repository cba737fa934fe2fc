package io.patchbay.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** Single-threaded tests in which running the pending tasks ends an event loop iteration. */
class NettyConnectionTest {
    private final List<String> calls = new ArrayList<>();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final NettyLoop loop =
            new NettyLoop(channel.eventLoop(), IoTransport.nio(), 0, 1, new LargeMessageLimiter(0));
    private final LengthPrefixedConnection connection = new LengthPrefixedConnection();

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
        loop.release();
    }

    @Test
    void coalescesMessagesOfOneIteration() {
        connection.send(new byte[] {1, 9}, 1, new byte[] {9, 2, 3, 9}, 1, 2);
        connection.send(new byte[] {4}, 1, new byte[0], 0, 0);

        assertThat(connection.pendingBytes()).isEqualTo(6);
        assertThat(channel.<ByteBuf>readOutbound()).isNull();
        channel.runPendingTasks();
        assertWritten(3, 1, 2, 3, 1, 4);
        assertThat(channel.<ByteBuf>readOutbound()).isNull();
        assertThat(connection.pendingBytes()).isZero();
    }

    @Test
    void splitsLargeBatchesInOrder() {
        for (int i = 0; i < 3; i++) {
            connection.send(new byte[50_000], 50_000, new byte[] {(byte) i}, 0, 1);
        }
        channel.runPendingTasks();

        int written = 0;
        for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
            assertThat(out.readableBytes()).isLessThan(64 * 1024);
            assertThat(out.getByte(out.writerIndex() - 1)).isEqualTo((byte) written++);
            out.release();
        }
        assertThat(written).isEqualTo(3);
    }

    @Test
    void notifiesHandlerWhenDrained() {
        connection.attach(new RecordingHandler());

        connection.send(new byte[] {1}, 1, new byte[0], 0, 0);
        assertThat(calls).isEmpty();
        channel.runPendingTasks();

        assertThat(calls).containsExactly("drained");
    }

    @Test
    void writesCloseFrameAfterPendingMessages() {
        connection.send(new byte[] {1}, 1, new byte[0], 0, 0);
        connection.close(CloseReason.NORMAL);
        connection.send(new byte[] {2}, 1, new byte[0], 0, 0);
        connection.close(CloseReason.TOO_SLOW);
        channel.runPendingTasks();

        assertWritten(1, 1, 'N');
        assertThat(channel.isActive()).isFalse();
    }

    @Test
    void releasesPendingBufferOnDisconnect() {
        connection.attach(new RecordingHandler());
        connection.send(new byte[] {1}, 1, new byte[0], 0, 0);
        ByteBuf batch = connection.outputBuffer(1);

        connection.onDisconnected();
        channel.close();
        channel.runPendingTasks();

        assertThat(batch.refCnt()).isZero();
        assertThat(calls).containsExactly("closed");
    }

    @Test
    void resumesReadingAsynchronouslyAfterDrainingBacklog() {
        connection.setReading(false);
        assertThat(channel.config().isAutoRead()).isFalse();
        assertThat(connection.isReading()).isFalse();

        connection.hasBacklog = true;
        connection.setReading(true);
        assertThat(channel.config().isAutoRead()).isFalse();
        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).isFalse();

        connection.setReading(false);
        connection.hasBacklog = false;
        connection.setReading(true);
        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void transportPauseOverridesSetReading() {
        connection.setPausedByTransport(true);
        connection.setReading(false);
        connection.setReading(true);
        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).isFalse();

        connection.setPausedByTransport(false);
        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void propagatesDrainFailureToPipeline() {
        channel.pipeline().addLast(new RecordingHandler());
        connection.attach(new RecordingHandler());
        connection.failOnDrain = true;

        connection.send(new byte[] {1}, 1, new byte[0], 0, 0);
        channel.runPendingTasks();

        assertThat(calls).containsExactly("caught");
    }

    @Test
    void sharesReadBufferWithinLoop() {
        var allocator = new SharedReadBufferAllocator();
        var firstHandle = allocator.newHandle();
        var secondHandle = allocator.newHandle();
        ByteBuf first = firstHandle.allocate(channel.alloc());
        first.writeInt(7).release();
        ByteBuf second = secondHandle.allocate(channel.alloc());

        assertThat(second).isSameAs(first);
        assertThat(second.readableBytes()).isZero();
        ByteBuf whileRetained = secondHandle.allocate(channel.alloc());
        assertThat(whileRetained).isNotSameAs(second);
        second.release();
        whileRetained.release();
    }

    private void assertWritten(int... octets) {
        byte[] expected = new byte[octets.length];
        for (int i = 0; i < octets.length; i++) {
            expected[i] = (byte) octets[i];
        }
        ByteBuf out = channel.readOutbound();
        assertThat(out).isEqualTo(Unpooled.wrappedBuffer(expected));
        out.release();
    }

    /**
     * A connection with a one-byte length prefix whose close frame is the reason's first letter.
     */
    private final class LengthPrefixedConnection extends NettyConnection {
        private boolean hasBacklog;
        private boolean failOnDrain;

        LengthPrefixedConnection() {
            super(
                    channel,
                    loop,
                    new ConnectionInfo("test", "test", new InetSocketAddress(0), false, List.of()),
                    255);
        }

        @Override
        protected void writeHeader(ByteBuf out, int messageLength) {
            out.writeByte(messageLength);
        }

        @Override
        protected void writeCloseFrame(CloseReason reason) {
            outputBuffer(1).writeByte(reason.name().charAt(0));
        }

        @Override
        protected boolean drainBacklog() {
            return !hasBacklog;
        }

        @Override
        protected void onDrained() {
            if (failOnDrain) {
                throw new IllegalStateException("thrown by the test");
            }
            super.onDrained();
        }
    }

    private final class RecordingHandler extends ChannelInboundHandlerAdapter
            implements ConnectionHandler {
        @Override
        public void receive(byte[] data, int offset, int length) {
            calls.add("receive");
        }

        @Override
        public void onProtocolViolation(String reason) {
            calls.add("violated");
        }

        @Override
        public void drained() {
            calls.add("drained");
        }

        @Override
        public void shutDown(Uri reason) {
            calls.add("shutDown");
        }

        @Override
        public void closed() {
            calls.add("closed");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            calls.add("caught");
        }
    }
}
