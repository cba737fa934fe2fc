package io.patchbay.cluster;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.cluster.RecordingProtocol.RecordedChannel;
import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.cluster.link.NodeLink;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.support.memory.NodeMemory;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Tests channels while the connections between their nodes fail. */
@Execution(ExecutionMode.CONCURRENT)
class LinkFaultIT {
    private static final String BUFFER_BYTES = "patchbay_cluster_channel_buffer_bytes";

    @TempDir Path directory;
    private final List<ProxiedNode> nodes = new ArrayList<>();

    private record ProxiedNode(
            ClusterNodeFixture fixture, TcpProxy proxy, RecordingProtocol protocol) {
        String name() {
            return fixture.self().name();
        }

        NodeLink linkTo(ProxiedNode other) {
            return fixture.cluster().links().stream()
                    .filter(link -> link.name().equals(other.name()))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private ProxiedNode a;
    private ProxiedNode b;
    private RecordedChannel atA;
    private RecordedChannel atB;
    private int sent;
    private int received;

    private ProxiedNode start(String name, String... settings) {
        var fixture = new ClusterNodeFixture(directory, name, withLongTimeouts(settings));
        var proxy = new TcpProxy(HostPortFormat.port(fixture.address()), LinkFaultIT::dialingNode);
        fixture.modify(
                "port",
                Integer.toString(HostPortFormat.port(fixture.address())),
                "advertised.address",
                address(proxy),
                "seeds",
                nodes.isEmpty() ? "" : address(nodes.getFirst().proxy));
        var node = new ProxiedNode(fixture, proxy, RecordingProtocol.resumable("x"));
        nodes.add(node);
        return node;
    }

    /** Reads the name of a node from its handshake request. */
    private static String dialingNode(InputStream stream) throws IOException {
        var in = new DataInputStream(stream);
        byte[] request = new byte[in.readInt()];
        in.readFully(request);
        return ControlMessage.decode(request, 0, request.length).get("name");
    }

    private static String address(TcpProxy proxy) {
        return "127.0.0.1:" + proxy.port();
    }

    /** Keeps a busy machine from causing faults of its own. */
    private static String[] withLongTimeouts(String... settings) {
        var defaults = Stream.of("resume.timeout", "10m", "heartbeat.timeout", "10m");
        return Stream.concat(defaults, Stream.of(settings)).toArray(String[]::new);
    }

    private void startPair(String... settings) {
        a = start("a", settings);
        b = start("b", settings);
        a.fixture.withProtocol(a.protocol);
        b.fixture.withProtocol(b.protocol);
        nextChannels();
    }

    private void nextChannels() {
        atA = a.protocol.nextChannel();
        atB = b.protocol.nextChannel();
        received = sent;
    }

    @AfterEach
    void close() {
        nodes.forEach(node -> node.fixture.close());
        nodes.forEach(node -> node.proxy.close());
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(10)).untilAsserted(assertion);
    }

    /** Returns a message whose content and size, up to several segments, depend on its number. */
    private static byte[] message(int number) {
        var message = new byte[Integer.BYTES + (number % 97 == 1 ? 50_000 : number % 300)];
        Arrays.fill(message, (byte) number);
        return ByteBuffer.wrap(message).putInt(number).array();
    }

    private void sendBothWays(int count) {
        for (int i = 0; i < count; i++) {
            atA.send(message(sent));
            atB.send(message(sent++));
        }
    }

    private void assertReceivedUpTo(int count) {
        for (; received < count; received++) {
            assertThat(atA.next()).isEqualTo(message(received));
            assertThat(atB.next()).isEqualTo(message(received));
        }
    }

    private void exchange(int count) {
        sendBothWays(count);
        assertReceivedUpTo(sent);
    }

    private static void cut(ProxiedNode one, ProxiedNode other) {
        one.proxy.block(other.name());
        other.proxy.block(one.name());
    }

    private void heal() {
        nodes.forEach(node -> node.proxy.unblock());
    }

    private void cutAndAwaitSuspension() {
        cut(a, b);
        atA.awaitSuspended(true);
        atB.awaitSuspended(true);
    }

    @Test
    void deliversEachMessageOnceAndInOrderAcrossResets() {
        startPair();
        for (int round = 0; round < 5; round++) {
            sendBothWays(2_000);
            assertReceivedUpTo(sent - 1_900);
            nodes.forEach(node -> node.proxy.dropConnections());
        }
        exchange(1);
    }

    @Test
    void replacesHalfOpenConnectionWithoutWaitingForHeartbeat() {
        startPair();
        nodes.forEach(node -> node.proxy.halfOpen());
        exchange(100);
    }

    @Test
    void resumesAfterOutageInWhichOnlyOneNodeCanDial() {
        startPair();
        var plain = new RecordingProtocol("plain", 1);
        a.fixture.withProtocol(plain);
        b.fixture.withProtocol(new RecordingProtocol("plain", 1));
        RecordedChannel notResumable = plain.nextChannel();

        cutAndAwaitSuspension();
        notResumable.awaitClosed();
        assertThat(a.fixture.reachableNames()).containsExactly("a");
        assertThat(a.fixture.count("patchbay_cluster_link_up", "b")).isZero();
        sendBothWays(2_000);
        assertThat(
                        CompletableFuture.supplyAsync(
                                        atA.connection()::pendingBytes, atA.connection().loop())
                                .join())
                .as("back-pressure")
                .isZero();
        a.proxy.unblock();

        assertReceivedUpTo(sent);
        atA.awaitSuspended(false);
        assertThat(a.fixture.count("patchbay_cluster_link_up", "b")).isOne();
        assertThat(plain.nextChannel().node()).isEqualTo(b.fixture.self());
    }

    @Test
    void reportsDiscardedMessagesWhenReplayBufferOverflows() {
        startPair("resume.buffer.limit", "200000B");
        cutAndAwaitSuspension();

        atA.send(new byte[100_000]);
        eventually(() -> assertThat(a.fixture.count(BUFFER_BYTES, "")).isGreaterThan(100_000));
        assertThat(NodeMemory.SHARED.internal().used()).isGreaterThan(100_000);
        atA.send(new byte[200_000]);

        atA.awaitClosed();
        assertThat(atA.discardedCount()).isEqualTo(2);
        heal();
        atB.awaitClosed();
        nextChannels();
        exchange(10);
        eventually(() -> assertThat(a.fixture.count(BUFFER_BYTES, "")).isZero());
    }

    @Test
    void rejoinsWithNewChannelsAfterResumeTimeout() {
        startPair("resume.timeout", "0");
        atB.pauseReading(); // leaves the messages unacknowledged
        sendBothWays(3);

        cut(a, b);

        atA.awaitClosed();
        atB.awaitClosed();
        assertThat(atA.discardedCount()).isEqualTo(3);
        heal();

        nextChannels();
        exchange(10);
    }

    @Test
    void forwardsThroughThirdNodeUntilDirectConnectionReturns() {
        startPair();
        ProxiedNode c = start("c");
        c.fixture.awaitReachable(a.fixture, b.fixture);
        sendBothWays(1_000);

        cut(a, b);
        exchange(1_000);
        eventually(() -> assertThat(a.linkTo(b).via()).contains("c"));
        assertThat(a.fixture.count("patchbay_cluster_link_indirect", "b")).isOne();
        sendBothWays(1_000);
        nodes.forEach(node -> node.proxy.dropConnections());
        exchange(1_000);
        assertThat(a.fixture.reachableNames()).contains("b");

        sendBothWays(1_000);
        heal();
        eventually(() -> assertThat(a.linkTo(b).via()).isEmpty());
        exchange(1_000);
    }

    @Test
    void joinsNodeThatWasNeverDirectlyReachable() {
        ProxiedNode seed = start("seed");
        a = start("a");
        a.fixture.withProtocol(a.protocol);
        seed.fixture.awaitReachable(a.fixture);
        a.proxy.block("b");
        var fixture =
                new ClusterNodeFixture(
                        directory,
                        "b",
                        "advertised.address",
                        "127.0.0.1:1",
                        "seeds",
                        address(seed.proxy));
        b = new ProxiedNode(fixture, new TcpProxy(1), RecordingProtocol.resumable("x"));
        nodes.add(b);
        fixture.withProtocol(b.protocol);

        eventually(() -> assertThat(fixture.cluster().unmetCondition()).isEmpty());
        assertThat(fixture.reachableNames()).containsExactly("a", "b", "seed");
        nextChannels();
        exchange(100);
        assertThat(b.linkTo(a).via()).contains("seed");
    }

    @Test
    void opensDedicatedConnectionOnlyWhileChannelIsBusy() {
        startPair();
        eventually(() -> assertThat(connectionCount()).isOne());

        eventually(
                () -> {
                    exchange(1_000);
                    assertThat(a.linkTo(b).connectionCount()).isEqualTo(2);
                });
        exchange(1_000);

        eventually(() -> assertThat(connectionCount()).isOne());
        exchange(10);
    }

    private int connectionCount() {
        return a.proxy.connectionCount() + b.proxy.connectionCount();
    }

    @Test
    void pausedChannelAppliesBackPressureWithoutBlockingOthers() {
        startPair();
        var otherAtA = new RecordingProtocol("other", 1);
        var otherAtB = new RecordingProtocol("other", 1);
        a.fixture.withProtocol(otherAtA);
        b.fixture.withProtocol(otherAtB);
        atB.pauseReading();

        sendBothWays(10_000);
        otherAtA.nextChannel().send(new byte[1]);

        assertThat(otherAtB.nextChannel().next()).hasSize(1);
        assertThat(
                        CompletableFuture.supplyAsync(
                                        atA.connection()::pendingBytes, atA.connection().loop())
                                .join())
                .isPositive();
        atB.connection().loop().execute(() -> atB.connection().setReading(true));
        assertReceivedUpTo(sent);
    }

    @Test
    void forgottenMemberBecomesReachableIfItReturns() {
        startPair();
        cutAndAwaitSuspension();

        assertThat(a.fixture.cluster().removeNode("b")).isTrue();
        atA.awaitClosed();
        assertThat(a.fixture.cluster().links()).isEmpty();
        heal();

        nextChannels();
        exchange(10);
    }

    @Test
    void deliversPendingMessagesBeforeLeaving() {
        startPair();
        for (int i = 0; i < 500; i++) {
            atA.send(message(i));
        }
        nodes.remove(a);
        a.fixture.close();

        for (int i = 0; i < 500; i++) {
            assertThat(atB.next()).isEqualTo(message(i));
        }
        atB.awaitClosed();
        a.proxy.close();
    }
}
