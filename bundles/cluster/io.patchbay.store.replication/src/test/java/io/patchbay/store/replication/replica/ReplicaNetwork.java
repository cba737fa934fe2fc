package io.patchbay.store.replication.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.spi.store.Change;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Replicas on a lossless network under the control of a test. Gossip reaches all connected nodes.
 */
final class ReplicaNetwork {
    static final String USERS = "users";

    private final Map<String, Node> nodes = new TreeMap<>();
    private final DisseminationSettings settings;
    private long now = 1_000_000_000_000L;
    private long seed;

    /** Starts and connects the nodes. */
    ReplicaNetwork(DisseminationSettings settings, List<String> names) {
        this.settings = settings;
        names.forEach(name -> nodes.put(name, new Node(name)));
        nodes.values().forEach(Node::connect);
        run(20);
    }

    /** An input of a replica, or a commit if the action is {@code null}. */
    private record Event(long millis, Consumer<Replica> action) {}

    /** The state of a running process, which is reproduced by replaying its inputs. */
    record MemorySnapshot(SimulatedStorage disk, long seed, List<Event> events) {}

    final class Node {
        final String name;
        final ReplicaCounters counters = new ReplicaCounters();
        Replica replica;
        SimulatedStorage storage;
        long sentBytes;

        /** Whether {@link #storage} stands for memory, because the disk cannot be written. */
        boolean isDiskFull;

        private final Set<Node> peers = new HashSet<>();
        private MemorySnapshot history;
        private Random random;
        private long clockOffset;

        Node(String name) {
            this.name = name;
            start(new SimulatedStorage(), seed++);
            apply(it -> it.protocol().updateMembership(Set.of(), false));
        }

        private void start(SimulatedStorage disk, long randomSeed) {
            history = new MemorySnapshot(disk.copy(), randomSeed, new ArrayList<>());
            storage = disk.copy();
            random = new Random(randomSeed);
            replica =
                    new Replica(
                            new Replica.Context(
                                    name,
                                    "first",
                                    storage,
                                    () -> now + clockOffset,
                                    random,
                                    Simulation.PRIORITIES,
                                    100_000,
                                    counters,
                                    settings),
                            false);
        }

        void restartFrom(SimulatedStorage disk) {
            disconnect();
            start(disk, seed++);
        }

        MemorySnapshot snapshotMemory() {
            return new MemorySnapshot(
                    history.disk(), history.seed(), List.copyOf(history.events()));
        }

        /** Resumes a virtual machine, which has not noticed yet that its channels are dead. */
        void resume(MemorySnapshot snapshot, boolean keepsOldClock) {
            disconnect();
            start(snapshot.disk(), snapshot.seed());
            for (Event event : snapshot.events()) {
                clockOffset = event.millis() - now;
                if (event.action() == null) {
                    commit();
                } else {
                    apply(event.action());
                }
            }
            random.setSeed(seed++);
            clockOffset = keepsOldClock ? clockOffset : 0;
        }

        void apply(Consumer<Replica> action) {
            history.events().add(new Event(now + clockOffset, action));
            action.accept(replica);
        }

        private ReplicaEffects commit() {
            history.events().add(new Event(now + clockOffset, null));
            while (replica.isImporting()) {
                replica.importBatch();
            }
            ReplicaEffects effects = replica.drainEffects();
            storage.commit(effects.changes());
            return effects;
        }

        private boolean step() {
            ReplicaEffects effects = commit();
            var messages =
                    isDiskFull
                            ? replica.protocol().withoutConfirmations(effects.messages())
                            : effects.messages();
            for (ReplicaEffects.OutboundMessage outbound : messages) {
                Node peer = nodes.get(outbound.node());
                if (peers.contains(peer)) {
                    sentBytes += ReplicationCodec.encode(outbound.message()).length;
                    peer.apply(it -> it.protocol().onMessage(name, outbound.message()));
                }
            }
            for (Node other : nodes.values()) {
                if (other != this && !peers.isEmpty() && !other.peers.isEmpty()) {
                    effects.announcement()
                            .ifPresent(
                                    sent -> other.apply(it -> it.protocol().onAnnouncement(sent)));
                }
            }
            return !effects.messages().isEmpty() || effects.announcement().isPresent();
        }

        void connect() {
            nodes.values().stream().filter(other -> other != this).forEach(this::connect);
        }

        void connect(Node other) {
            if (peers.add(other) && other.peers.add(this)) {
                apply(it -> it.protocol().onChannelOpened(other.name, 1 << 20));
                other.apply(it -> it.protocol().onChannelOpened(name, 1 << 20));
            }
        }

        boolean isConnected() {
            return !peers.isEmpty();
        }

        void disconnect() {
            nodes.values().forEach(this::disconnect);
        }

        void disconnect(Node other) {
            if (peers.remove(other) && other.peers.remove(this)) {
                apply(it -> it.protocol().onChannelClosed(other.name));
                other.apply(it -> it.protocol().onChannelClosed(name));
            }
        }

        void put(String key, String value) {
            apply(it -> it.write(List.of(Change.put(USERS, key, value.getBytes(UTF_8)))));
            deliverAll();
        }

        void remove(String key) {
            apply(it -> it.write(List.of(Change.remove(USERS, key))));
            deliverAll();
        }

        Map<String, String> users() {
            var users = new TreeMap<String, String>();
            storage.forEach(USERS, (key, value) -> users.put(key, new String(value, UTF_8)));
            return users;
        }
    }

    Node node(String name) {
        return nodes.get(name);
    }

    List<Node> nodes() {
        return List.copyOf(nodes.values());
    }

    /** Delivers messages until none are pending, without advancing the time. */
    void deliverAll() {
        for (boolean delivered = true; delivered; ) {
            delivered = false;
            for (Node node : nodes.values()) {
                delivered |= node.step();
            }
        }
    }

    void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            deliverAll();
            now += 1000;
            nodes.values().forEach(node -> node.apply(Replica::tick));
        }
        deliverAll();
    }
}
