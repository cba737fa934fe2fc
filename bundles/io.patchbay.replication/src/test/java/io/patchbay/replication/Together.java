package io.patchbay.replication;

import static org.awaitility.Awaitility.await;

import io.patchbay.api.cluster.ClusterIdentity.Verdict;
import io.patchbay.api.store.Change;
import io.patchbay.api.store.Store;
import io.patchbay.testkit.MemoryStore;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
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

/** Nodes in one process that share their records. */
final class Together implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Map<String, Member> members = new TreeMap<>();
    private final List<Wire> wires = new ArrayList<>();
    private int messageLimit = 32 << 20;

    /** One node. */
    static final class Member implements Replication.BootstrapContext {
        private final String name;
        private final MemoryStore disk;
        private volatile CompletableFuture<Store> store = new CompletableFuture<>();
        private final Replication replication;
        private volatile boolean hasGivenUp;
        private volatile Runnable announcer = () -> {};
        volatile Optional<String> blocker = Optional.empty();
        volatile boolean completesBootstrap = true;

        Member(String name, MemoryStore disk) {
            this.name = name;
            this.disk = disk;
            this.replication =
                    new Replication(
                            disk,
                            new MergeRules(),
                            name,
                            this::opened,
                            why -> hasGivenUp = true,
                            this);
        }

        private void opened(Store opened) {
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

        MemoryStore disk() {
            return disk;
        }

        Replication replication() {
            return replication;
        }

        /** Whether it was expelled while it was in use. */
        boolean hasGivenUp() {
            return hasGivenUp;
        }

        boolean hasStore() {
            return store.isDone();
        }

        /** Waits until it can be used. */
        Store store() throws Exception {
            return store.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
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
                    .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }

        @Nullable String get(String map, String key) throws Exception {
            return store().map(map)
                    .get(key)
                    .map(value -> new String(value, StandardCharsets.UTF_8))
                    .orElse(null);
        }

        /** Waits until it has that value; null for none. */
        void awaitValue(String map, String key, @Nullable String value) {
            await().atMost(PATIENCE).until(() -> Objects.equals(get(map, key), value));
        }
    }

    Member start(String name) {
        return start(name, new MemoryStore());
    }

    Member start(String name, MemoryStore disk) {
        var member = new Member(name, disk);
        members.put(name, member);
        return member;
    }

    /** There is no node of that name any more. */
    void remove(String name) {
        members.remove(name);
    }

    /** The largest message between nodes that are joined from now on, in bytes. */
    void limitMessages(int bytes) {
        messageLimit = bytes;
    }

    /** All can reach each other. */
    void join() {
        List<Member> all = List.copyOf(members.values());
        for (Member one : all) {
            one.announcer =
                    () ->
                            all.forEach(
                                    other -> other.replication.negotiate(one.replication.claim()));
            for (Member other : all) {
                if (one != other) {
                    handshake(one, other);
                }
            }
        }
        for (Member one : members.values()) {
            var others = new TreeSet<>(members.keySet());
            others.remove(one.name);
            one.replication.present(others, false);
            for (String other : others.tailSet(one.name)) {
                Member two = members.get(other);
                wires.add(
                        Wire.between(
                                messageLimit,
                                wire -> one.replication.open(wire, two.name),
                                wire -> two.replication.open(wire, one.name)));
            }
        }
    }

    private static void handshake(Member one, Member other) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> {
                            Verdict first = one.replication.negotiate(other.replication.claim());
                            Verdict second = other.replication.negotiate(one.replication.claim());
                            return first == Verdict.ACCEPT && second == Verdict.ACCEPT;
                        });
    }

    /** Nobody reaches anybody. */
    void part() {
        wires.forEach(Wire::cut);
        wires.clear();
        members.values().forEach(member -> member.replication.present(Set.of(), true));
    }

    @Override
    public void close() {
        part();
        members.values().forEach(member -> member.replication.close());
    }
}
