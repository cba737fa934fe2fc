package io.patchbay.cluster;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.ResumableChannelHandler;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Uri;

import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A cluster protocol that records its channels and the messages received on them. */
final class RecordingProtocol implements ClusterProtocol {
    private final String name;
    private final int channels;
    private boolean isResumable;
    private final BlockingQueue<RecordedChannel> openedChannels = new LinkedBlockingQueue<>();

    RecordingProtocol(String name, int channels) {
        this.name = name;
        this.channels = channels;
    }

    /** Creates a protocol with one channel that stays open during an outage. */
    static RecordingProtocol resumable(String name) {
        var protocol = new RecordingProtocol(name, 1);
        protocol.isResumable = true;
        return protocol;
    }

    private static final class ResumableRecordedChannel extends RecordedChannel
            implements ResumableChannelHandler {
        ResumableRecordedChannel(Connection connection, Node node, int index) {
            super(connection, node, index);
        }

        @Override
        public void suspended() {
            isSuspended = true;
        }

        @Override
        public void resumed() {
            isSuspended = false;
        }

        @Override
        public void discarded(byte[] prefix, int length) {
            discarded.incrementAndGet();
        }
    }

    /** A channel with its received messages. */
    static class RecordedChannel implements ConnectionHandler {
        final AtomicInteger discarded = new AtomicInteger();
        volatile boolean isSuspended;
        private final Connection connection;
        private final Node node;
        private final int index;
        private final BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
        private final BlockingQueue<Boolean> closed = new LinkedBlockingQueue<>();

        RecordedChannel(Connection connection, Node node, int index) {
            this.connection = connection;
            this.node = node;
            this.index = index;
        }

        Connection connection() {
            return connection;
        }

        Node node() {
            return node;
        }

        int index() {
            return index;
        }

        void send(byte[] message) {
            connection
                    .loop()
                    .execute(() -> connection.send(message, message.length, message, 0, 0));
        }

        byte[] next() {
            return take(received);
        }

        void pauseReading() {
            CompletableFuture.runAsync(() -> connection.setReading(false), connection.loop())
                    .join();
        }

        void awaitSuspended(boolean expected) {
            await().until(() -> isSuspended == expected);
        }

        int discardedCount() {
            return discarded.get();
        }

        void awaitClosed() {
            assertThat(take(closed)).isTrue();
        }

        @Override
        public void receive(byte[] data, int offset, int length) {
            received.add(Arrays.copyOfRange(data, offset, offset + length));
        }

        @Override
        public void onProtocolViolation(String message) {
            throw new AssertionError("unexpected protocol violation");
        }

        @Override
        public void drained() {}

        @Override
        public void shutDown(Uri reason) {}

        @Override
        public void closed() {
            closed.add(true);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public int channels() {
        return channels;
    }

    @Override
    public ConnectionHandler open(ClusterChannel channel, Node node, int index) {
        RecordedChannel recorded =
                isResumable
                        ? new ResumableRecordedChannel(channel, node, index)
                        : new RecordedChannel(channel, node, index);
        openedChannels.add(recorded);
        return recorded;
    }

    /** Waits for the next opened channel. */
    RecordedChannel nextChannel() {
        return take(openedChannels);
    }

    /** Returns whether any opened channel has not been taken yet. */
    boolean hasPendingChannels() {
        return !openedChannels.isEmpty();
    }

    private static <T> T take(BlockingQueue<T> queue) {
        try {
            T next = queue.poll(Timeouts.WAIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(next).isNotNull();
            return next;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
