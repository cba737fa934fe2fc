package io.patchbay.store.replication.replica;

import io.patchbay.spi.store.Change;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A deterministic simulation of several replicas, driven by a seed. It injects message loss,
 * duplication and reordering, partitions, pauses, crashes, storage loss and rollback, and clock
 * skew.
 */
final class Simulation {
    static final List<String> MAPS = List.of("grants", "notes", "users");

    /** In grants, a deletion wins. In users, a deletion wins, followed by a disabled user. */
    static final ConflictPriority PRIORITIES =
            (map, key, value) ->
                    switch (map) {
                        case "grants" -> value == null ? 1 : 0;
                        case "users" -> value == null ? 2 : value[0] == 'x' ? 1 : 0;
                        default -> 0;
                    };

    /** A deliberate bug that the simulation must detect. */
    enum Fault {
        NONE,
        /** One node has no merge rules. */
        NO_MERGE_RULES,
        /** Tombstones are purged before all members have seen them. */
        EARLY_PURGE,
        /** A storage is rolled back, and the node repeats its clock and random numbers. */
        REUSED_DOTS,
        /** Messages are sent before their changes are durable. */
        SEND_BEFORE_COMMIT
    }

    /** Far larger than any record or page. */
    private static final int MESSAGE_LIMIT = 1 << 20;

    /** Maximum number of events applied per step, to simulate a busy replica. */
    private static final int MAX_BATCH_SIZE = 512;

    private final Random random;
    private final Fault fault;

    /** Scheduled events by simulated time in milliseconds. */
    private final NavigableMap<Long, Queue<Runnable>> events = new TreeMap<>();

    private final List<Node> nodes;
    private final HistoryOracle history = new HistoryOracle(PRIORITIES);
    private final int keys;
    private final int pageBytes;
    private final int directPeers;
    private final ReplicaCounters counters = new ReplicaCounters();
    private boolean faultsEnabled = true;
    private boolean losesData = true;
    private long now = 1_000_000_000_000L;
    private long sequence;
    private long messages;

    Simulation(long seed, int size, Fault fault) {
        this.random = new Random(seed);
        this.fault = fault;
        this.directPeers = random.nextInt(5);
        this.keys = 1 + random.nextInt(6);
        this.pageBytes = 1 + random.nextInt(1500) * (1 + size / 10);
        this.nodes = IntStream.range(0, size).mapToObj(Node::new).toList();
    }

    /** A simulated node, whose storage survives restarts of its replica. */
    private final class Node {
        private final int index;
        private final String name;
        private SimulatedStorage storage = new SimulatedStorage();
        private SimulatedStorage backup = new SimulatedStorage();

        /** The IDs of the open channels, by node index. */
        private final Map<Integer, Long> reachable = new HashMap<>();

        private final Queue<Consumer<Replica>> pendingActions = new ArrayDeque<>();
        private @Nullable Replica replica;
        private boolean isWriting;

        /**
         * Whether another node has expelled this one, in which case its backups must not be
         * restored.
         */
        private boolean isExpelled;

        private long frozenUntil;
        private long skew;
        private int generation;

        Node(int index) {
            this.index = index;
            this.name = "n" + index;
        }

        void start() {
            if (fault == Fault.EARLY_PURGE) {
                storage.hideMembers();
            }
            var environment =
                    new Replica.Context(
                            name,
                            storage.incarnation,
                            storage,
                            fault == Fault.REUSED_DOTS ? () -> 1 : () -> now + skew,
                            new Random(fault == Fault.REUSED_DOTS ? index : random.nextLong()),
                            fault == Fault.NO_MERGE_RULES && name.equals("n0")
                                    ? (map, key, value) -> 0
                                    : PRIORITIES,
                            pageBytes,
                            counters,
                            new DisseminationSettings(directPeers, true));
            generation++;
            replica = new Replica(environment, false);
            applyEffects(List.of());
            updateMembership();
            tick(generation);
        }

        private void tick(int startedGeneration) {
            schedule(
                    1000,
                    () -> {
                        if (startedGeneration == generation
                                && replica != null
                                && replica.state().isExpelled()) {
                            replaceStorage(this, new SimulatedStorage());
                        } else if (startedGeneration == generation && replica != null) {
                            submit(Replica::tick);
                            tick(startedGeneration);
                            if (isExpelled) {
                                connectAll();
                            }
                        }
                    });
        }

        boolean hasTombstones() {
            return replica != null && replica.state().tombstones() > 0;
        }

        /** Returns whether this node holds the data. Guarantees apply only while some node does. */
        boolean hasRecords() {
            return replica != null && replica.isBootstrapped() && !isExpelled;
        }

        /** Returns whether this node has the other node's membership record. */
        boolean knowsMember(Node other) {
            ReplicaIdentity identity = ReplicaIdentity.read(other.storage);
            return identity != null
                    && storage.read(ReplicaMembership.MAP, identity.actor().toString()) != null;
        }

        void stop() {
            replica = null;
            generation++;
            pendingActions.clear();
            isWriting = false;
            partition(this, other -> true);
        }

        void updateMembership() {
            Set<String> others = new HashSet<>();
            reachable.keySet().forEach(other -> others.add(nodes.get(other).name));
            boolean isDiscovering =
                    others.isEmpty() || nodes.stream().anyMatch(this::isUnreachableDataHolder);
            submit(replica -> replica.protocol().updateMembership(others, isDiscovering));
        }

        /**
         * Returns whether the other node is bootstrapped but unreachable. Discovery must then
         * continue, or a second cluster would form.
         */
        private boolean isUnreachableDataHolder(Node other) {
            if (other == this || reachable.containsKey(other.index)) {
                return false;
            }
            ReplicaIdentity identity = ReplicaIdentity.read(other.storage);
            return identity != null && identity.isBootstrapped();
        }

        /** Queues an action. Actions run sequentially and never during a commit. */
        void submit(Consumer<Replica> action) {
            if (replica != null) {
                pendingActions.add(action);
                processPending(generation);
            }
        }

        private void processPending(int startedGeneration) {
            while (startedGeneration == generation
                    && !pendingActions.isEmpty()
                    && !isWriting
                    && now >= frozenUntil) {
                for (int remaining = 1 + random.nextInt(MAX_BATCH_SIZE);
                        remaining > 0 && !pendingActions.isEmpty();
                        remaining--) {
                    pendingActions.remove().accept(replica);
                }
                applyEffects(List.of());
            }
        }

        void freeze(long millis) {
            int startedGeneration = generation;
            frozenUntil = now + millis;
            schedule(millis, () -> processPending(startedGeneration));
        }

        private void applyEffects(List<Change> written) {
            while (Objects.requireNonNull(replica).isImporting()) {
                replica.importBatch();
            }
            ReplicaEffects effects = replica.drainEffects();
            if (effects.changes().isEmpty()) {
                send(effects);
                return;
            }
            isWriting = true;
            int startedGeneration = generation;
            if (fault == Fault.SEND_BEFORE_COMMIT) {
                send(effects);
            }
            schedule(
                    1 + random.nextInt(faultsEnabled && random.nextInt(10) == 0 ? 2000 : 20),
                    () -> {
                        if (startedGeneration == generation) {
                            onCommitted(effects, written);
                        }
                    });
        }

        private void onCommitted(ReplicaEffects effects, List<Change> written) {
            storage.commit(effects.changes());
            written.forEach(this::acknowledge);
            isWriting = false;
            if (fault != Fault.SEND_BEFORE_COMMIT) {
                send(effects);
            }
            processPending(generation);
        }

        void write(Change change) {
            if (replica == null || isWriting || now < frozenUntil || !replica.isBootstrapped()) {
                return;
            }
            replica.write(List.of(change));
            applyEffects(List.of(change));
        }

        private void acknowledge(Change change) {
            RecordKey recordKey = RecordKey.of(change);
            RecordVersions entry = storage.entry(recordKey);
            for (RecordVersion version : entry.versions()) {
                boolean isNew = version.dot().actor().node().equals(name());
                if (isNew && version.isTombstone() == (change.value() == null)) {
                    acknowledge(recordKey, version, change, entry.extraContext());
                }
            }
        }

        private void acknowledge(
                RecordKey recordKey,
                RecordVersion version,
                Change change,
                CausalContext extraContext) {
            if (!history.contains(version.dot())) {
                history.add(recordKey, version, change.value(), storage.context(), extraContext);
            }
        }

        private String name() {
            return name;
        }

        private void send(ReplicaEffects effects) {
            effects.messages().forEach(this::send);
            effects.announcement().ifPresent(this::gossip);
        }

        /** Delivers an announcement to peers and their peers, with loss, duplicates and delays. */
        private void gossip(ReplicationMessage.Announcement announcement) {
            var receivers = new TreeSet<>(reachable.keySet());
            reachable.keySet().stream()
                    .limit(3)
                    .forEach(peer -> receivers.addAll(nodes.get(peer).reachable.keySet()));
            receivers.remove(index);
            for (int receiver : receivers) {
                for (int copies = faultsEnabled ? random.nextInt(3) : 1; copies > 0; copies--) {
                    schedule(
                            1 + random.nextInt(faultsEnabled ? 2000 : 1),
                            () ->
                                    nodes.get(receiver)
                                            .submit(
                                                    it ->
                                                            it.protocol()
                                                                    .onAnnouncement(announcement)));
                }
            }
        }

        private void send(ReplicaEffects.OutboundMessage outbound) {
            Node other = nodes.get(Integer.parseInt(outbound.node().substring(1)));
            Long channel = reachable.get(other.index);
            int copies = !faultsEnabled || random.nextInt(20) > 0 ? 1 : random.nextInt(3);
            for (int i = 0; i < copies; i++) {
                messages++;
                schedule(
                        1 + (faultsEnabled ? random.nextInt(100) : 1),
                        () -> {
                            if (channel != null && channel.equals(other.reachable.get(index))) {
                                other.submit(
                                        replica ->
                                                replica.protocol()
                                                        .onMessage(name, outbound.message()));
                            }
                        });
            }
        }
    }

    private void schedule(long millis, Runnable action) {
        events.computeIfAbsent(now + millis, time -> new ArrayDeque<>()).add(action);
    }

    private static boolean mayConnect(Node first, Node other) {
        return first.replica != null
                && other.replica != null
                && !first.reachable.containsKey(other.index)
                && !wouldServeStaleData(first, other)
                && !wouldServeStaleData(other, first);
    }

    /**
     * Returns whether an empty node would copy deleted records from an expelled one, which is
     * undetectable.
     */
    private static boolean wouldServeStaleData(Node first, Node other) {
        return first.isExpelled && !Objects.requireNonNull(other.replica).isBootstrapped();
    }

    /** Closes the channels between a node and the matching peers. */
    private void partition(Node node, Predicate<Node> condition) {
        List<Node> others =
                node.reachable.keySet().stream().map(nodes::get).filter(condition).toList();
        for (Node other : others) {
            node.reachable.remove(other.index);
            other.reachable.remove(node.index);
            node.submit(replica -> replica.protocol().onChannelClosed(other.name));
            other.submit(replica -> replica.protocol().onChannelClosed(node.name));
            other.updateMembership();
        }
        node.updateMembership();
    }

    /**
     * Runs random writes and faults, lets the cluster converge without faults, and verifies the
     * result.
     */
    void run(int steps) {
        run(steps, steps * (100 + nodes.size())); // larger clusters bootstrap more slowly
    }

    /**
     * Like {@link #run(int)}, but no node loses data or is expelled, so none may suspect that. The
     * steps are spread over several rounds, so that tombstones are purged between them.
     */
    void runWithoutDataLoss(int steps) {
        losesData = false;
        run(steps, steps * 500);
        for (ReplicationAnomaly anomaly :
                List.of(
                        ReplicationAnomaly.ROLLBACK,
                        ReplicationAnomaly.STALE,
                        ReplicationAnomaly.MISMATCH)) {
            HistoryOracle.check(counters.count(anomaly) == 0, "false alarm: %s", anomaly);
        }
    }

    private void run(int steps, int millis) {
        nodes.forEach(node -> schedule(random.nextInt(2000), node::start));
        schedule(3000, this::connectAll);
        for (int i = 0; i < steps; i++) {
            schedule(4000 + random.nextInt(millis), this::write);
        }
        for (int i = 0; i < steps / 8; i++) {
            schedule(5000 + random.nextInt(millis), this::injectFault);
        }
        runUntil(now + 5000 + millis);
        heal();
        runUntil(now + 300_000);
        // Larger clusters take longer to confirm that all members have seen each tombstone.
        for (int remaining = 10 * nodes.size();
                remaining > 0 && nodes.stream().anyMatch(Node::hasTombstones);
                remaining--) {
            runUntil(now + 1000);
        }
        check();
    }

    private void runUntil(long end) {
        while (!events.isEmpty() && events.firstKey() <= end) {
            now = events.firstKey();
            Queue<Runnable> due = events.firstEntry().getValue();
            while (!due.isEmpty()) {
                due.remove().run();
            }
            events.remove(now);
        }
        now = end;
    }

    /** Opens all permitted channels. */
    private void connectAll() {
        var connected = new LinkedHashMap<Node, List<Node>>();
        for (Node first : nodes) {
            for (Node other : nodes.subList(0, first.index)) {
                if (mayConnect(first, other)) {
                    long channel = sequence++;
                    first.reachable.put(other.index, channel);
                    other.reachable.put(first.index, channel);
                    connected.computeIfAbsent(first, node -> new ArrayList<>()).add(other);
                    connected.computeIfAbsent(other, node -> new ArrayList<>()).add(first);
                }
            }
        }
        connected.keySet().forEach(Node::updateMembership);
        connected.forEach(
                (node, others) ->
                        others.forEach(
                                other ->
                                        node.submit(
                                                replica ->
                                                        replica.protocol()
                                                                .onChannelOpened(
                                                                        other.name,
                                                                        MESSAGE_LIMIT))));
    }

    private void write() {
        String map = MAPS.get(random.nextInt(MAPS.size()));
        String key = "k" + random.nextInt(keys);
        String value = (random.nextInt(4) == 0 ? "x" : "v") + sequence;
        Change change =
                random.nextInt(3) == 0
                        ? Change.remove(map, key)
                        : Change.put(map, key, value.getBytes(StandardCharsets.UTF_8));
        randomNode().write(change);
    }

    private Node randomNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private void injectFault() {
        Node node = randomNode();
        switch (random.nextInt(losesData ? 11 : 9)) {
            case 0, 1 -> partition(node, other -> random.nextBoolean());
            case 2, 3, 4 -> connectAll();
            case 5 -> node.stop();
            case 6 -> {
                node.stop();
                node.start();
                connectAll();
            }
            case 7 -> node.freeze(random.nextInt(20_000));
            case 8 -> node.skew = random.nextInt(1_200_000) - 600_000;
            case 9 -> expel(node, randomNode());
            default -> {
                if (nodes.stream().anyMatch(other -> other != node && other.hasRecords())) {
                    switch (random.nextInt(3)) {
                        case 0 -> replaceStorage(node, new SimulatedStorage());
                        case 1 -> replaceStorage(node, node.backup.copy());
                        default -> rollBack(node, node.backup.copy());
                    }
                }
            }
        }
        if (random.nextBoolean() && !node.isExpelled) {
            node.backup = node.storage.copy();
        }
    }

    /** Expels a node that is presumed dead. Its data is discarded if it returns. */
    private void expel(Node node, Node initiator) {
        if (node != initiator
                && initiator.hasRecords()
                && nodes.stream().allMatch(initiator::knowsMember)) {
            node.stop();
            node.backup = new SimulatedStorage();
            node.isExpelled = true;
            initiator.submit(replica -> replica.expel(node.name));
        }
    }

    private void replaceStorage(Node node, SimulatedStorage replacement) {
        replacement.incarnation = "other" + sequence++;
        rollBack(node, replacement);
    }

    /** Restores a volume snapshot, which the node cannot detect. It may stay partitioned. */
    private void rollBack(Node node, SimulatedStorage replacement) {
        node.stop();
        node.storage = replacement;
        node.isExpelled = false;
        history.onStorageLost(nodes.stream().map(other -> other.storage).toList());
        node.start();
        if (!faultsEnabled || random.nextBoolean()) {
            connectAll();
        }
    }

    private void heal() {
        faultsEnabled = false;
        for (Node node : nodes) {
            node.frozenUntil = 0;
            int startedGeneration = node.generation;
            schedule(1, () -> node.processPending(startedGeneration));
            if (node.replica == null) {
                node.start();
            }
        }
        if (losesData) {
            corruptValue(randomNode());
        }
        schedule(100, this::connectAll);
    }

    /** Corrupts a value that another node also holds, and restarts the node. */
    private void corruptValue(Node node) {
        String map = MAPS.get(random.nextInt(MAPS.size()));
        var recordKey = new RecordKey(map, "k" + random.nextInt(keys));
        RecordVersions entry = node.storage.entry(recordKey);
        Node other = randomNode();
        if (other != node
                && !node.isExpelled
                && !other.isExpelled
                && !entry.isDeleted()
                && other.storage.entry(recordKey).versions().equals(entry.versions())) {
            node.stop();
            node.storage.corrupt(map, recordKey.key());
            node.start();
        }
    }

    private void check() {
        CausalContext first = nodes.get(0).storage.context();
        for (Node node : nodes) {
            Replica replica = Objects.requireNonNull(node.replica);
            HistoryOracle.check(replica.isBootstrapped(), "%s is not bootstrapped", node.name);
            HistoryOracle.check(!replica.state().isExpelled(), "%s was expelled", node.name);
            history.check(node.storage);
            CausalContext context = node.storage.context();
            HistoryOracle.check(
                    context.equals(first),
                    "%s has context %s, but n0 has %s",
                    node.name,
                    context,
                    first);
            HistoryOracle.check(
                    replica.state().tombstones() == 0, "%s still has tombstones", node.name);
        }
    }

    long messages() {
        return messages;
    }
}
