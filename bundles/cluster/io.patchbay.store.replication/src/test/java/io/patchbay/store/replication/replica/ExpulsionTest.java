package io.patchbay.store.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.store.Change;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** Tests a node that was presumed dead and expelled, but is still running. */
class ExpulsionTest {
    private static final String GRANTS = "grants";

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Node a = new Node("a");
    private final Node b = new Node("b");
    private final Node expelled = new Node("gone");
    private long now = 1_000_000_000_000L;

    private final class Node {
        private final String name;
        private final SimulatedStorage storage = new SimulatedStorage();
        private final Replica replica;

        Node(String name) {
            this.name = name;
            var environment =
                    new Replica.Context(
                            name,
                            "first",
                            storage,
                            () -> now,
                            new Random(name.hashCode()),
                            Simulation.PRIORITIES,
                            100_000,
                            new ReplicaCounters(),
                            DisseminationSettings.DEFAULT);
            this.replica = new Replica(environment, false);
            replica.protocol().updateMembership(Set.of(), false);
        }

        /** Commits the pending changes and returns the messages to send. */
        List<ReplicaEffects.OutboundMessage> step() {
            while (replica.isImporting()) {
                replica.importBatch();
            }
            ReplicaEffects effects = replica.drainEffects();
            storage.commit(effects.changes());
            return effects.messages();
        }

        boolean deliver(List<ReplicaEffects.OutboundMessage> messages) {
            messages.forEach(
                    outbound ->
                            nodes.get(outbound.node())
                                    .replica
                                    .protocol()
                                    .onMessage(name, outbound.message()));
            return !messages.isEmpty();
        }

        void grant(String key) {
            replica.write(List.of(Change.put(GRANTS, key, "v".getBytes(StandardCharsets.UTF_8))));
        }

        boolean has(String key) {
            return storage.read(GRANTS, key) != null;
        }
    }

    @BeforeEach
    void connectAll() {
        List.of(a, b, expelled).forEach(node -> nodes.put(node.name, node));
        connect(a, b);
        connect(a, expelled);
        connect(b, expelled);
        runUntilQuiescent();
        tick();
        runUntilQuiescent();
    }

    private static void connect(Node first, Node second) {
        first.replica.protocol().onChannelOpened(second.name, 1 << 20);
        second.replica.protocol().onChannelOpened(first.name, 1 << 20);
    }

    private static void disconnect(Node first, Node second) {
        first.replica.protocol().onChannelClosed(second.name);
        second.replica.protocol().onChannelClosed(first.name);
    }

    /** Delivers messages until none are pending. */
    private void runUntilQuiescent() {
        boolean delivered = true;
        while (delivered) {
            delivered = false;
            for (Node node : nodes.values()) {
                delivered |= node.deliver(node.step());
            }
        }
    }

    private void tick() {
        now += 20_000;
        nodes.values().forEach(node -> node.replica.tick());
    }

    @Test
    void ignoresChangesFromNodeUnawareOfItsExpulsion() {
        disconnect(a, expelled);
        a.replica.expel("gone");
        runUntilQuiescent();

        connect(a, expelled);
        a.deliver(a.step());
        expelled.grant("late");
        expelled.deliver(expelled.step());
        runUntilQuiescent();

        assertThat(expelled.replica.state().isExpelled()).isTrue();
        assertThat(a.has("late")).isFalse();
    }

    @Test
    void doesNotResurrectDeletedRecordThroughUninformedPeer() {
        a.grant("taken");
        runUntilQuiescent();
        disconnect(a, expelled);
        disconnect(b, expelled);
        expelled.grant("taken");
        a.replica.write(List.of(Change.remove(GRANTS, "taken")));
        runUntilQuiescent();
        tick();
        runUntilQuiescent();

        a.replica.expel("gone");
        a.step(); // its messages are lost
        tick();
        a.step();
        disconnect(a, b);
        connect(b, expelled);
        runUntilQuiescent();
        disconnect(b, expelled);
        connect(a, b);
        runUntilQuiescent();

        assertThat(a.has("taken")).isFalse();
        assertThat(b.has("taken")).isFalse();
    }
}
