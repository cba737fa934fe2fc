package io.patchbay.store.replication;

import static io.patchbay.testsupport.Timeouts.await;

import io.patchbay.spi.cluster.ClusterIdentity.Verdict;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.store.replication.replica.DisseminationSettings;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.testsupport.Timeouts;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A cluster of replicating nodes in one process. */
final class InProcessCluster implements AutoCloseable {

    private final Map<String, Member> members = new TreeMap<>();
    private final List<InMemoryConnection> connections = new ArrayList<>();
    private final DisseminationSettings dissemination;
    private int messageLimit = 32 << 20;

    InProcessCluster() {
        this(DisseminationSettings.DEFAULT);
    }

    InProcessCluster(DisseminationSettings dissemination) {
        this.dissemination = dissemination;
    }

    /** A node of the test cluster. */
    static final class Member implements ReplicationLifecycle.BootstrapContext {
        private final String name;
        private final MemoryStore localStore;
        private volatile CompletableFuture<Store> store = new CompletableFuture<>();
        private final ReplicationLifecycle replication;
        private volatile boolean isShutdownRequested;
        private volatile Runnable announcer = () -> {};
        volatile Optional<String> blocker = Optional.empty();
        volatile boolean completesBootstrap = true;

        Member(String name, MemoryStore localStore, DisseminationSettings dissemination) {
            this.name = name;
            this.localStore = localStore;
            this.replication =
                    new ReplicationLifecycle(
                            localStore, new MergeRuleRegistry(), dissemination, name, this);
        }

        @Override
        public void shutdownNode(String reason) {
            isShutdownRequested = true;
        }

        @Override
        public void publishStore(Store opened) {
            if (completesBootstrap) {
                opened.completeBootstrap();
            }
            store.complete(opened);
        }

        @Override
        public Optional<String> blocker(Set<String> emptyNodes) {
            return blocker;
        }

        @Override
        public void announceIdentity() {
            announcer.run();
        }

        @Override
        public void withdrawStore() {
            store = new CompletableFuture<>();
        }

        MemoryStore localStore() {
            return localStore;
        }

        ReplicationLifecycle replication() {
            return replication;
        }

        /** Returns whether the node was expelled while its store was in use. */
        boolean isShutdownRequested() {
            return isShutdownRequested;
        }

        boolean hasStore() {
            return store.isDone();
        }

        /** Waits until the store is available. */
        Store store() throws Exception {
            return store.get(Timeouts.WAIT.toSeconds(), TimeUnit.SECONDS);
        }

        void put(String map, String key, String value) throws Exception {
            commit(Change.put(map, key, value.getBytes(StandardCharsets.UTF_8)));
        }

        void remove(String map, String key) throws Exception {
            commit(Change.remove(map, key));
        }

        private void commit(Change change) throws Exception {
            store().commit(List.of(change))
                    .toCompletableFuture()
                    .get(Timeouts.WAIT.toSeconds(), TimeUnit.SECONDS);
        }

        @Nullable String get(String map, String key) throws Exception {
            return store().map(map)
                    .get(key)
                    .map(value -> new String(value, StandardCharsets.UTF_8))
                    .orElse(null);
        }

        /** Waits until the key has the given value, or is absent if the value is {@code null}. */
        void awaitValue(String map, String key, @Nullable String value) {
            await().until(() -> Objects.equals(get(map, key), value));
        }
    }

    Member start(String name) {
        return start(name, new MemoryStore());
    }

    Member start(String name, MemoryStore localStore) {
        var member = new Member(name, localStore, dissemination);
        members.put(name, member);
        return member;
    }

    /** Excludes a node from future connections. */
    void remove(String name) {
        members.remove(name);
    }

    /** Sets the maximum message size of subsequent connections. */
    void limitMessages(int bytes) {
        messageLimit = bytes;
    }

    /** Connects every pair of nodes. */
    void connectAll() {
        List<Member> all = List.copyOf(members.values());
        for (Member first : all) {
            first.announcer =
                    () ->
                            all.forEach(
                                    other ->
                                            other.replication.negotiate(first.replication.claim()));
            for (Member other : all) {
                if (first != other) {
                    handshake(first, other);
                }
            }
        }
        for (Member first : members.values()) {
            var others = new TreeSet<>(members.keySet());
            others.remove(first.name);
            first.replication.updateMembership(others, false);
            for (String other : others.tailSet(first.name)) {
                Member second = members.get(other);
                connections.add(
                        InMemoryConnection.connect(
                                messageLimit,
                                connection ->
                                        first.replication.openChannel(connection, second.name),
                                connection ->
                                        second.replication.openChannel(connection, first.name)));
            }
        }
    }

    private static void handshake(Member one, Member other) {
        if (!negotiate(one, other)) {
            await().until(() -> negotiate(one, other));
        }
    }

    private static boolean negotiate(Member one, Member other) {
        Verdict first = one.replication.negotiate(other.replication.claim());
        Verdict second = other.replication.negotiate(one.replication.claim());
        return first == Verdict.ACCEPT && second == Verdict.ACCEPT;
    }

    /** Returns the bytes sent on all open connections. */
    long channelBytes() {
        return connections.stream().mapToLong(InMemoryConnection::bytes).sum();
    }

    /** Disconnects all nodes from each other. */
    void partitionAll() {
        connections.forEach(InMemoryConnection::disconnect);
        connections.clear();
        members.values().forEach(member -> member.replication.updateMembership(Set.of(), true));
    }

    @Override
    public void close() {
        partitionAll();
        members.values().forEach(member -> member.replication.close());
    }
}
