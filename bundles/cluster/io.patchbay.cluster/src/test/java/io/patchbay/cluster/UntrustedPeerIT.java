package io.patchbay.cluster;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.handshake.HandshakeRequest;
import io.patchbay.cluster.handshake.RejectionReporter;
import io.patchbay.cluster.link.NodeLink;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.cluster.wire.FrameType;
import io.patchbay.cluster.wire.NetworkPath;
import io.patchbay.spi.cluster.ClusterIdentity.Claim;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.ProtocolVersions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** Tests that invalid peers are rejected without affecting existing links. */
@Isolated("captures the log, which another thread may still be initializing")
class UntrustedPeerIT {
    private static final String SKIPPED = "patchbay_cluster_unknown_skipped_total";

    @TempDir Path directory;
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private ClusterNodeFixture a;
    private ClusterNodeFixture b;
    private Node linked;

    @BeforeEach
    void start() {
        logged.start();
        ((Logger) LoggerFactory.getLogger(RejectionReporter.class)).addAppender(logged);
        a = new ClusterNodeFixture(directory, "a");
        b = new ClusterNodeFixture(directory, "b", "seeds", a.address());
        a.awaitReachable(b);
        linked = b.self();
    }

    @AfterEach
    void close() {
        assertThat(a.cluster().reachableNodes()).contains(linked);
        b.close();
        a.close();
        ((Logger) LoggerFactory.getLogger(RejectionReporter.class)).detachAppender(logged);
    }

    private void awaitRejected(Reason reason, int count) {
        await().untilAsserted(() -> assertThat(a.rejectedCount(reason)).isEqualTo(count));
    }

    private boolean isConnected(String name) {
        return a.cluster().links().stream()
                .anyMatch(link -> link.name().equals(name) && link.isConnected());
    }

    private HandshakeRequest request(String cluster, Node node) {
        return new HandshakeRequest(
                cluster, node, "127.0.0.1:1", HandshakeRequest.CONTROL, 0, Claim.EMPTY);
    }

    /** Sends the request with the correct nonce and returns the response. */
    private ControlMessage handshake(RawLinkClient client, HandshakeRequest request)
            throws IOException {
        return client.send(request.toMessage(client.receive().get("nonce"))).receive();
    }

    @Test
    void rejectsMalformedHandshakeAndLogsOncePerAddress() throws IOException {
        for (int i = 0; i < 5; i++) {
            try (RawLinkClient http = RawLinkClient.connect(a.address())) {
                http.send("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII)).awaitClosed();
            }
        }

        awaitRejected(Reason.MALFORMED, 5);
        assertThat(logged.list).hasSize(1);
    }

    @Test
    void rejectsOversizedFrameAtHeader() throws IOException {
        try (RawLinkClient client = RawLinkClient.connect(a.address())) {
            client.send(ByteBuffer.allocate(4).putInt(1_000_000_000).array()).awaitClosed();
        }

        awaitRejected(Reason.MALFORMED, 1);
    }

    @Test
    void rejectsNodeOfDifferentCluster() throws IOException {
        try (RawLinkClient client = RawLinkClient.connect(a.address())) {
            ControlMessage response = handshake(client, request("another", new Node("c", 1)));

            assertThat(response.get("refused")).isEqualTo("cluster");
            assertThat(response.get("because")).contains("'another'", "'patchbay'");
            client.awaitClosed();
        }
        awaitRejected(Reason.CLUSTER, 1);
    }

    @Test
    void rejectsReplayedHandshake() throws IOException {
        ControlMessage captured;
        try (RawLinkClient first = RawLinkClient.connect(a.address())) {
            captured =
                    request("patchbay", new Node("Z", 1)).toMessage(first.receive().get("nonce"));
            assertThat(first.send(captured).receive().has("refused")).isFalse();
        }
        try (RawLinkClient second = RawLinkClient.connect(a.address())) {
            second.receive();

            assertThat(second.send(captured).receive().get("refused")).isEqualTo("replayed");
        }
        awaitRejected(Reason.REPLAYED, 1);
    }

    @Test
    void rejectsIncompatibleProtocolVersion() throws IOException {
        try (RawLinkClient client = RawLinkClient.connect(a.address())) {
            var attributes =
                    new java.util.TreeMap<>(
                            request("patchbay", new Node("c", 1))
                                    .toMessage(client.receive().get("nonce"))
                                    .entries());
            attributes.put("oldest", "7");
            attributes.put("newest", "9");

            ControlMessage response = client.send(new ControlMessage(attributes)).receive();

            assertThat(response.get("refused")).isEqualTo("version");
            assertThat(response.get("because"))
                    .contains(
                            "node c supports versions 7 to 9",
                            "the other node supports " + ProtocolVersions.SUPPORTED,
                            "upgrade one release at a time");
        }
        awaitRejected(Reason.VERSION, 1);
    }

    @Test
    void rejectsPeerWithNameOfConnectedNode() throws IOException {
        try (RawLinkClient client = RawLinkClient.connect(a.address())) {
            ControlMessage response = handshake(client, request("patchbay", new Node("b", 666)));

            assertThat(response.get("refused")).isEqualTo("name_taken");
            assertThat(response.get("because")).contains(b.address());
        }
        awaitRejected(Reason.NAME_TAKEN, 1);
        assertThat(a.cluster().reachableNodes()).contains(linked);
    }

    @Test
    void reportsClockSkew() throws IOException {
        try (RawLinkClient ahead = RawLinkClient.connect(a.address())) {
            handshake(ahead, request("patchbay", new Node("Ahead", 1)));
            long time = System.currentTimeMillis() + 600_000;
            ahead.send(ControlMessage.of("time", Long.toString(time)));

            await().until(
                            () ->
                                    a.cluster().links().stream()
                                            .anyMatch(link -> link.skewMillis() > 500_000));
        }
    }

    @Test
    void negotiatesCurrentVersionWithNewerNode() throws IOException {
        try (RawLinkClient newer = RawLinkClient.connect(a.address())) {
            var attributes =
                    new java.util.TreeMap<>(
                            request("patchbay", new Node("Newer", 1))
                                    .toMessage(newer.receive().get("nonce"))
                                    .entries());
            attributes.put("newest", Integer.toString(ProtocolVersions.SUPPORTED.newest() + 1));
            attributes.put("unheard-of", "x");

            assertThat(newer.send(new ControlMessage(attributes)).receive().getLong("version"))
                    .isEqualTo(ProtocolVersions.SUPPORTED.newest());
            newer.send(ControlMessage.of("unheard-of", "x"));
            newer.sendFrame(new byte[] {Byte.MIN_VALUE, 1, 2});
            newer.sendFrame(new byte[] {FrameType.SWIM, 0, 0, 0, 0, Byte.MAX_VALUE});

            await().until(() -> a.count(SKIPPED, "swim") == 1);
            assertThat(a.count(SKIPPED, "link")).isEqualTo(2);
            assertThat(a.count(SKIPPED, "field")).isEqualTo(1);
            assertThat(a.cluster().protocolVersion())
                    .isEqualTo(ProtocolVersions.SUPPORTED.newest());
        }
    }

    /** A node of an intermediate release can link with both, and forwards their probes. */
    @Test
    void rejectsIncompatibleNodeOnIndirectPath() throws IOException {
        try (RawLinkClient between = RawLinkClient.connect(a.address())) {
            handshake(between, request("patchbay", new Node("Between", 1)));

            between.sendFrame(
                    forwardedProbe("Incompatible", ProtocolVersions.SUPPORTED.newest() + 1));
            between.sendFrame(forwardedProbe("Compatible", ProtocolVersions.SUPPORTED.newest()));

            await().until(() -> knownNodes().contains("Compatible"));
            assertThat(knownNodes()).doesNotContain("Incompatible");
        }
    }

    private List<String> knownNodes() {
        return a.cluster().links().stream().map(NodeLink::name).toList();
    }

    private byte[] forwardedProbe(String name, int version) {
        byte[] envelope = NetworkPath.envelope(FrameType.FORWARDED, name);
        byte[] probe =
                request("patchbay", new Node(name, 1))
                        .describeNode()
                        .with("oldest", version)
                        .with("newest", version)
                        .with("probe", "request")
                        .encode();
        return ByteBuffer.allocate(envelope.length + probe.length).put(envelope).put(probe).array();
    }

    @Test
    void disconnectsUnresponsiveNode() throws IOException {
        try (RawLinkClient frozen = RawLinkClient.connect(a.address())) {
            assertThat(handshake(frozen, request("patchbay", new Node("Frozen", 1))).has("refused"))
                    .isFalse();
            await().until(() -> isConnected("Frozen"));
            assertThat(a.reachableNames())
                    .as("only members are reachable")
                    .doesNotContain("Frozen");

            frozen.awaitClosed();

            await().until(() -> !isConnected("Frozen"));
        }
    }
}
