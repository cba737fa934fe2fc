package io.patchbay.deployer;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.NodeResults;
import io.patchbay.json.Json;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testsupport.ClusterCodecContract;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.testsupport.RecordingPeer;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

class ClusterInventoryTest extends ClusterCodecContract {
    private final ManualLoop loop = ManualLoop.group(1).getFirst();

    ClusterInventoryTest() {
        super("bundles");
    }

    private InMemoryChannel connect(
            ClusterInventory inventory, String version, RecordingPeer peer) {
        inventory.update(
                List.of(
                        new BundleStatus(
                                "a",
                                version,
                                "",
                                "ab",
                                BundleStatus.State.ACTIVE,
                                "",
                                List.of(),
                                List.of())));
        InMemoryChannel channel =
                InMemoryChannel.open(
                        loop, end -> inventory.open(end, new Node("n2", 1), 0), loop, end -> peer);
        loop.runUntilIdle();
        return channel;
    }

    @Override
    protected Map<String, byte[]> samples() {
        var peer = new RecordingPeer();
        connect(new ClusterInventory(), "1.0.0", peer);
        return Map.of("inventory", peer.received().getFirst());
    }

    @Override
    protected Optional<byte[]> reencode(byte[] message, Consumer<UnknownData> onSkipped) {
        var inventory = new ClusterInventory();
        InMemoryChannel channel = connect(inventory, "2.0.0", new RecordingPeer());
        channel.other().sendLater(message);
        loop.runUntilIdle();
        channel.skipped().forEach(onSkipped);
        return Optional.of(inventory.received().get("n2"))
                .filter(bundles -> !bundles.isEmpty())
                .map(Json::write);
    }

    @Override
    protected byte[] unknownMessage() {
        return "[\"newer\"]".getBytes(UTF_8);
    }

    @Override
    protected byte[] withUnknownField(byte[] message) {
        return new String(message, UTF_8).replace("}}", ",\"newer\":1}}").getBytes(UTF_8);
    }

    @Test
    void reportsDifferenceOnlyAfterUninterruptedGracePeriod() {
        var inventory = new ClusterInventory();
        var peer = new RecordingPeer();
        InMemoryChannel channel = connect(inventory, "2.0.0", peer);
        long grace = ClusterInventory.GRACE.toNanos();
        for (long start : List.of(0L, 2 * grace)) {
            channel.other().sendLater(samples().get("inventory"));
            loop.runUntilIdle();
            assertThat(inventory.lastingDifferences(start)).isEmpty();
            assertThat(inventory.lastingDifferences(start + grace))
                    .isEqualTo(Map.of("n2", "differs from this node in a"));

            channel.other().sendLater(peer.received().getFirst());
            loop.runUntilIdle();
            assertThat(inventory.lastingDifferences(start + grace)).isEmpty();
        }
    }

    @Test
    void namesMembersWithoutInventory() {
        var results = new NodeResults("n1", new TreeMap<>(), new TreeMap<>());
        results.failures().put("n2", ManagementError.exception(WampError.UNAVAILABLE, "down"));

        assertThat(ClusterInventory.compare(results))
                .containsEntry("unanswered_nodes", List.of("n2"));
    }
}
