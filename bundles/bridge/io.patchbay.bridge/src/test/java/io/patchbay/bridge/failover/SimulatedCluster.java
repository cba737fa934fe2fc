package io.patchbay.bridge.failover;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.cluster.Node;
import io.patchbay.support.disk.DataCatalog;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A simulated cluster with one mapping to one broker. It uses real files and a manual clock. */
final class SimulatedCluster {
    private static final DataOwner OWNER = new DataOwner(DataOwner.Kind.QUEUE, "shop", "orders");
    static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(5);

    private static final String MAPPING = "orders";
    private static final FormatLookup NO_FORMATS = name -> Optional.empty();

    /** Leaves the reports of damage to the journals. */
    private static final DataCatalog.Layout NO_DIRECTORIES =
            new DataCatalog.Layout() {
                @Override
                public List<Path> roots() {
                    return List.of();
                }

                @Override
                public Map<DataOwner.Kind, Path> directoriesOf(String id) {
                    return Map.of();
                }
            };

    private final Path directory;
    private final MemoryStore store = new MemoryStore();
    private final Set<String> names = new HashSet<>();
    private final Iterator<ManualLoop> loops = ManualLoop.group(100).iterator();
    private final Map<String, Member> members = new LinkedHashMap<>();
    private final Map<Set<String>, InMemoryChannel> channels = new HashMap<>();
    private final ManualLoop clock = loops.next();
    private long bootCount;

    /** The nodes that are reachable, but have not started the bridge. */
    final Set<String> withoutBridge = new HashSet<>();

    final Set<String> leaving = new HashSet<>();
    final Set<String> removed = new HashSet<>();
    Duration failoverTimeout = FAILOVER_TIMEOUT;
    long deadLetterLimit = 1 << 20;

    /** The IDs of the events received by the broker. */
    final List<String> ids = new ArrayList<>();

    final List<Long> received = new ArrayList<>();

    SimulatedCluster(Path directory) {
        this.directory = directory;
    }

    /** A node from its start until it stops or crashes. */
    final class Member implements Cluster {
        private final Node self;
        private final ManualLoop loop = loops.next();
        private final QueueReplicator replicator;
        private final DataCatalog catalog;
        final DurableOutbox outbox;
        private QueueReplicator.ReplicationHandle replication;
        private boolean isMappingRunning;
        private boolean isFull;
        boolean isHalfFull;
        final DeadLetterQueue deadLetters;

        private Member(String name) throws IOException {
            self = new Node(name, ++bootCount);
            Path nodeDirectory = directory.resolve(name);
            Path queue = nodeDirectory.resolve("queue");
            replicator =
                    new QueueReplicator(
                            nodeDirectory.resolve("replicas"),
                            mapping -> "shop",
                            NO_FORMATS,
                            failoverTimeout,
                            loop);
            replicator.connect(this);
            catalog =
                    new DataCatalog(
                            replicator.lifecycle(),
                            nodeDirectory.resolve("catalog"),
                            NO_DIRECTORIES,
                            InstantSource.system());
            catalog.attach(MAPPING, "shop", 0, MAPPING);
            catalog.sync(store);
            outbox = new DurableOutbox(queue, OWNER, NO_FORMATS);
            deadLetters =
                    new DeadLetterQueue(
                            nodeDirectory.resolve("dead-letters"), OWNER, deadLetterLimit);
        }

        void loadMappings() {
            replication = replicator.replicate(MAPPING, outbox, this::takeOver);
            replicator.replicate(MAPPING, deadLetters);
            isMappingRunning = true;
            sweep();
        }

        private void sweep() {
            Path nodeDirectory = directory.resolve(self.name());
            replicator.setRequiredQueues(
                    Map.of(MAPPING, nodeDirectory.resolve("queue")),
                    Map.of(MAPPING, nodeDirectory.resolve("dead-letters")));
            catalog.sweep(Set.of(MAPPING), 0);
        }

        boolean isMappingRunning() {
            return isMappingRunning;
        }

        /** Removes the mapping's queue, but keeps the files. */
        void detach() {
            replication.close();
            replicator.setRequiredQueues(Map.of(), Map.of());
        }

        private CompletableFuture<Void> takeOver(List<QueuedEvent> events, boolean isUrgent) {
            if (isFull || (isHalfFull && !isUrgent)) {
                return CompletableFuture.failedFuture(new IOException("full"));
            }
            try {
                outbox.add(events);
                return CompletableFuture.completedFuture(null);
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        /** Sets whether the node rejects events during failover. */
        void setFull(boolean full) {
            isFull = full;
        }

        void publish(long... numbers) throws IOException {
            for (long number : numbers) {
                var payload = Payload.of("event " + number);
                outbox.add(List.of(new QueuedEvent("topic", number, 1000, Dict.EMPTY, payload)));
            }
        }

        /** Sends up to the given number of events, unless the node is waiting for its follower. */
        void send(int maxEvents) throws IOException {
            for (int i = 0; i < maxEvents && !replication.isAwaitingFollower(); i++) {
                Outbox.Entry next = outbox.next();
                if (next == null) {
                    break;
                }
                ids.add(next.id());
                received.add(next.event().publication());
                outbox.acknowledge(next);
            }
            outbox.checkpoint();
        }

        /** Polls a check of this node, and runs only this node until it has answered. */
        List<String> uncopied(DataHolder.CopyCheck check) {
            var running = new HashSet<String>();
            reachableNodes().forEach(node -> running.add(node.name()));
            CompletableFuture<List<String>> answer = check.poll(running).toCompletableFuture();
            while (!answer.isDone()) {
                loop.step();
            }
            return answer.resultNow();
        }

        /** Turns the next event, if any, into a dead letter whose cause is its number. */
        void failNext() throws IOException {
            Outbox.Entry next = replication.isAwaitingFollower() ? null : outbox.next();
            if (next != null) {
                String cause = Long.toString(next.event().publication());
                deadLetters.add(List.of(DeadLetter.of(cause, new byte[300_000])), false);
                outbox.acknowledge(next);
                outbox.checkpoint();
            }
        }

        /** Runs the next task of this node only. */
        void step() {
            loop.step();
        }

        /** Sends what has changed, as a timer would. */
        void tick() {
            replicator.tick();
        }

        QueueReplicator.ReplicationHandle replication() {
            return replication;
        }

        QueueReplicator replicator() {
            return replicator;
        }

        QueueReplicator.ReplicationStatus replicationStatus() {
            return replicator.status(MAPPING);
        }

        /** Shuts the node down gracefully. */
        void stop() throws IOException {
            replication.close();
            outbox.close();
            replicator.close();
            advance(Duration.ofMillis(20));
            kill(self.name());
        }

        @Override
        public Node self() {
            return self;
        }

        @Override
        public Set<Node> reachableNodes() {
            var reachable = new HashSet<Node>();
            for (Member member : members.values()) {
                if (member == this
                        || channels.containsKey(endpoints(self.name(), member.self.name()))) {
                    reachable.add(member.self);
                }
            }
            withoutBridge.forEach(name -> reachable.add(new Node(name, 0)));
            return reachable;
        }

        @Override
        public Set<String> unreachableNodeNames() {
            var unreachable = new HashSet<>(names);
            unreachable.removeAll(removed);
            reachableNodes().forEach(node -> unreachable.remove(node.name()));
            return unreachable;
        }

        @Override
        public boolean isLeaving(String node) {
            return leaving.contains(node);
        }

        @Override
        public Set<String> removedNodeNames() {
            return removed;
        }

        @Override
        public boolean isDiscovering() {
            return false;
        }

        @Override
        public void shutdownNode(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public boolean isIsolated() {
            return false;
        }

        @Override
        public ListenerRegistration watch(Listener listener) {
            throw new UnsupportedOperationException();
        }
    }

    /** Starts a node and connects it to all others. */
    Member start(String name) throws IOException {
        var member = new Member(name);
        member.loadMappings();
        return join(member);
    }

    /** Like {@link #start}, but the channels open before {@link Member#loadMappings}. */
    Member startWithoutMappings(String name) throws IOException {
        return join(new Member(name));
    }

    /** Like {@link #start}, but the mapping fails to start until {@link Member#loadMappings}. */
    Member startWithFailingMapping(String name) throws IOException {
        var member = new Member(name);
        member.sweep();
        return join(member);
    }

    private Member join(Member member) {
        String name = member.self.name();
        members.put(name, member);
        names.add(name);
        members.keySet().forEach(other -> connect(name, other));
        advance(Duration.ofMillis(20));
        return member;
    }

    Optional<Member> running(String name) {
        return Optional.ofNullable(members.get(name));
    }

    /** Simulates a crash. */
    void kill(String name) {
        // Its loop keeps running, and must not write to the files of its successor.
        Member killed = members.remove(name);
        killed.replicator.close();
        killed.catalog.close();
        List.copyOf(channels.keySet()).stream()
                .filter(endpoints -> endpoints.contains(name))
                .forEach(this::closeChannel);
    }

    private void closeChannel(Set<String> endpoints) {
        channels.remove(endpoints).disconnect();
    }

    /** Simulates the loss of a stopped node's disk. */
    void wipeDisk(String name) throws IOException {
        Files.move(directory.resolve(name), directory.resolve("lost" + ++bootCount));
    }

    private static Set<String> endpoints(String nodeA, String nodeB) {
        return new HashSet<>(List.of(nodeA, nodeB));
    }

    void connect(String nodeA, String nodeB) {
        if (!nodeA.equals(nodeB) && !channels.containsKey(endpoints(nodeA, nodeB))) {
            Member first = members.get(nodeA);
            Member second = members.get(nodeB);
            channels.put(
                    endpoints(nodeA, nodeB),
                    InMemoryChannel.open(
                            first.loop,
                            first.replicator,
                            first.self,
                            second.loop,
                            second.replicator,
                            second.self,
                            0));
        }
    }

    /** Stops the messages between two nodes, but leaves their channel open. */
    void freeze(String nodeA, String nodeB) {
        InMemoryChannel channel = channels.get(endpoints(nodeA, nodeB));
        channel.freeze();
        channel.other().freeze();
    }

    /** Disconnects two nodes from each other. */
    void partition(String nodeA, String nodeB) {
        if (channels.containsKey(endpoints(nodeA, nodeB))) {
            closeChannel(endpoints(nodeA, nodeB));
        }
    }

    void advance(Duration time) {
        clock.advance(time);
    }

    /** Advances the clock, running each node's periodic check once per second. */
    void advanceSeconds(int count) {
        for (int i = 0; i < count; i++) {
            members.values().forEach(member -> member.replicator.tick());
            advance(Duration.ofSeconds(1));
        }
    }
}
