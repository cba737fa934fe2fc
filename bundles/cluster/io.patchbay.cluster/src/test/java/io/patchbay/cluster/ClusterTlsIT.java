package io.patchbay.cluster;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.patchbay.cluster.RecordingProtocol.RecordedChannel;
import io.patchbay.cluster.handshake.HandshakeRejectedException;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.pki.CertificateTool;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.pki.Pem;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

class ClusterTlsIT {
    @TempDir static Path trustedBase;
    @TempDir static Path untrustedBase;
    @TempDir Path data;
    private final List<ClusterNodeFixture> nodes = new ArrayList<>();

    @BeforeAll
    static void createCertificates() {
        for (Path base : List.of(trustedBase, untrustedBase)) {
            var tool = new CertificateTool(base, System.out, System.err);
            assertThat(tool.run(List.of("ca"))).isZero();
        }
        var tool = new CertificateTool(trustedBase, System.out, System.err);
        assertThat(tool.run(List.of("cert", "a"))).isZero();
        assertThat(tool.run(List.of("cert", "b"))).isZero();
        assertThat(tool.run(List.of("cert", "*"))).isZero();
        assertThat(
                        new CertificateTool(untrustedBase, System.out, System.err)
                                .run(List.of("cert", "mallory")))
                .isZero();
    }

    @AfterEach
    void close() {
        nodes.forEach(ClusterNodeFixture::close);
    }

    private ClusterNodeFixture start(Path base, String name, String certificate, String... seeds) {
        var node =
                new ClusterNodeFixture(
                        data,
                        name,
                        "tls.certificate.file",
                        base + "/etc/tls/" + certificate + ".crt",
                        "tls.key.file",
                        base + "/etc/tls/" + certificate + ".key",
                        "tls.client.ca.file",
                        base + "/etc/tls/cluster-ca.crt",
                        "seeds",
                        String.join(",", seeds));
        nodes.add(node);
        return node;
    }

    @Test
    void connectsNodesWithCertificatesFromSameCa() {
        var local = new RecordingProtocol("x", 1);
        var remote = new RecordingProtocol("x", 1);
        ClusterNodeFixture a = start(trustedBase, "a", "a").withProtocol(local);
        ClusterNodeFixture b = start(trustedBase, "b", "b", a.address()).withProtocol(remote);

        a.awaitReachable(b);
        b.awaitReachable(a);
        RecordedChannel channel = local.nextChannel();
        assertThat(channel.connection().info().secure()).isTrue();
        channel.send(new byte[1_000_000]);
        assertThat(remote.nextChannel().next()).hasSize(1_000_000);
    }

    @Test
    void usesReplacedCertificateAndCaInBothDirections() throws Exception {
        Path rotated = data.resolve("rotated");
        install(untrustedBase, "mallory", rotated);
        ClusterNodeFixture node = start(rotated, "b", "node");
        ClusterNodeFixture a = start(trustedBase, "a", "a", node.address());
        node.modify("seeds", a.address());
        awaitRejected(a, Reason.CERTIFICATE);
        awaitRejected(node, Reason.CERTIFICATE);

        install(trustedBase, "b", rotated);

        a.awaitReachable(node);
        // Node c has no seeds, so it can only be reached by an outbound connection.
        ClusterNodeFixture c = start(trustedBase, "c", "any-node");
        a.close();
        nodes.remove(a);
        node.modify("seeds", c.address());
        c.awaitReachable(node);

        String metric = "patchbay_listener_certificate_expiry_seconds";
        await().untilAsserted(
                        () -> {
                            assertThat(node.count(metric, "server"))
                                    .isEqualTo(expirySeconds("b.crt"));
                            assertThat(node.count(metric, "ca"))
                                    .isEqualTo(expirySeconds("cluster-ca.crt"));
                        });
        // No node knows a's new address, so it can only join by an inbound connection.
        start(trustedBase, "a", "a", node.address()).awaitReachable(node, c);
    }

    @Test
    void acceptsOldAndNewCaDuringRotation() throws IOException {
        Path old = data.resolve("old");
        Path renewed = data.resolve("renewed");
        install(untrustedBase, "mallory", old);
        install(trustedBase, "a", renewed);
        String ca = "etc/tls/cluster-ca.crt";
        String both = Files.readString(old.resolve(ca)) + Files.readString(renewed.resolve(ca));
        Files.writeString(old.resolve(ca), both);
        Files.writeString(renewed.resolve(ca), both);

        ClusterNodeFixture a = start(renewed, "a", "node");

        start(old, "mallory", "node", a.address()).awaitReachable(a);
    }

    /** Copies a node's certificate, its key and the CA to {@code node.*} in another directory. */
    private static void install(Path source, String name, Path target) throws IOException {
        Path from = source.resolve("etc/tls");
        Path to = Files.createDirectories(target.resolve("etc/tls"));
        Files.copy(from.resolve(name + ".crt"), to.resolve("node.crt"), REPLACE_EXISTING);
        Files.copy(from.resolve(name + ".key"), to.resolve("node.key"), REPLACE_EXISTING);
        Files.copy(from.resolve("cluster-ca.crt"), to.resolve("cluster-ca.crt"), REPLACE_EXISTING);
    }

    private static double expirySeconds(String file) {
        try {
            return Pem.readCertificates(trustedBase.resolve("etc/tls/" + file))[0]
                    .getNotAfter()
                    .toInstant()
                    .getEpochSecond();
        } catch (IOException | GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void rejectsCertificateFromDifferentCa() {
        ClusterNodeFixture a = start(trustedBase, "a", "a");
        ClusterNodeFixture mallory = start(untrustedBase, "mallory", "mallory", a.address());

        awaitRejected(a, Reason.CERTIFICATE);
        assertThat(mallory.reachableNames()).containsExactly("mallory");
        assertThat(a.reachableNames()).containsExactly("a");
    }

    @Test
    void rejectsCertificateIssuedToDifferentNode() {
        ClusterNodeFixture a = start(trustedBase, "a", "a");
        ClusterNodeFixture impostor = start(trustedBase, "c", "b", a.address());

        awaitRejected(a, Reason.CERTIFICATE);
        assertThat(impostor.reachableNames()).containsExactly("c");
    }

    @Test
    void rejectsPlaintextPeerOnTlsListener() throws IOException {
        ClusterNodeFixture a = start(trustedBase, "a", "a");
        try (RawLinkClient plain = RawLinkClient.connect(a.address())) {
            plain.send(ControlMessage.of("name", "b")).awaitClosed();
        }

        awaitRejected(a, Reason.CERTIFICATE);
    }

    @Test
    void rejectsTlsPeerOnPlaintextListener() {
        var plain = new ClusterNodeFixture(data, "plain");
        nodes.add(plain);
        ClusterNodeFixture secure = start(trustedBase, "a", "a", plain.address());

        awaitRejected(plain, Reason.MALFORMED);
        assertThat(secure.reachableNames()).containsExactly("a");
    }

    @Test
    void describesDisconnectDuringTlsHandshake() {
        assertThat(HandshakeRejectedException.tlsFailure(new ClosedChannelException()))
                .hasMessage("TLS handshake failed: the peer closed the connection");
    }

    private static void awaitRejected(ClusterNodeFixture node, Reason reason) {
        await().untilAsserted(() -> assertThat(node.rejectedCount(reason)).isPositive());
    }
}
