package io.patchbay.itests.merge;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.auth.oauth2.OAuthTokenIssuer;
import io.patchbay.auth.ticket.TicketIssuer;
import io.patchbay.auth.ticket.TicketProcedures;
import io.patchbay.auth.ticket.TicketSettings;
import io.patchbay.security.RealmDocumentsService;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.merge.SecurityMergeRule;
import io.patchbay.security.operation.AsyncPasswordHasher;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.GroupOperations;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.RealmOperations;
import io.patchbay.security.operation.SourceOperations;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.procedure.SecurityProcedures;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.security.token.StoredTokenAuthority;
import io.patchbay.security.token.TokenRevoker;
import io.patchbay.spi.store.BackupSummary;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.RecordMap;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.spi.token.FederatedLogins.Login;
import io.patchbay.spi.token.FederatedLogins.ProviderSession;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.store.replication.replica.DisseminationSettings;
import io.patchbay.store.replication.replica.RecordReceipts;
import io.patchbay.store.replication.replica.Replica;
import io.patchbay.store.replication.replica.ReplicaCounters;
import io.patchbay.store.replication.replica.ReplicaEffects;
import io.patchbay.store.replication.replica.ReplicaStorage;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Uri;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The security operations and the replica of one node, on an in-memory disk. Every method returns
 * only after the node is idle, so that the outcome does not depend on thread scheduling.
 */
final class SimulatedNode implements AutoCloseable {

    private static final AsyncPasswordHasher CLEAR_TEXT =
            new AsyncPasswordHasher() {
                @Override
                public CompletionStage<Map<String, Object>> hash(
                        String password, RealmRecord realm) {
                    return CompletableFuture.completedStage(Map.of("clear", password));
                }

                @Override
                public CompletionStage<Boolean> verify(
                        Uri realm, Map<String, Object> hash, String password) {
                    return CompletableFuture.completedStage(password.equals(hash.get("clear")));
                }
            };

    final String name;
    final MemoryStore disk;
    final SecurityRepository records;
    final StoredRealmDirectory directory;
    final RealmOperations realms;
    final UserOperations users;
    final GroupOperations groups;
    final GrantOperations grants;
    final SourceOperations sources;
    final RealmDocumentsService documents;
    final TicketIssuer tickets;
    final OAuthTokenIssuer tokens;

    /** Waits for tokens that are in transit until a test delivers them. */
    final TokenAuthority authority;

    /** Gives up on tokens that are in transit at once. */
    final TokenAuthority impatientAuthority;

    /** The offset of this node's clock, in milliseconds. */
    volatile long skew;

    /** Runs once, between the reads of the next operation and its commit. */
    volatile Runnable beforeNextCommit = () -> {};

    private final SimulatedCluster cluster;
    private final OperationExecutor executor;
    private final Replica replica;

    SimulatedNode(SimulatedCluster cluster, String name, MemoryStore disk, boolean isFirst) {
        this.cluster = cluster;
        this.name = name;
        this.disk = disk;
        InstantSource clock = () -> Instant.ofEpochMilli(cluster.now + skew);
        var random = new Random(cluster.random.nextLong());
        this.replica =
                new Replica(
                        new Replica.Context(
                                name,
                                "disk",
                                new Disk(disk),
                                clock::millis,
                                random,
                                cluster.rules,
                                cluster.pageBytes,
                                new ReplicaCounters(),
                                DisseminationSettings.DEFAULT),
                        isFirst);
        while (replica.isImporting()) {
            replica.importBatch();
        }
        applyEffects();
        this.records =
                new SecurityRepository(new ReplicaStore(), clock, new Random(random.nextLong()));
        this.directory = loadDirectory(records);
        this.executor = new OperationExecutor(records);
        this.realms = new RealmOperations(executor, CLEAR_TEXT);
        this.users = new UserOperations(executor, CLEAR_TEXT).forCaller(0, RealmRecord.MASTER);
        this.groups = new GroupOperations(executor);
        this.grants = new GrantOperations(executor);
        this.sources = new SourceOperations(executor);
        this.documents = new RealmDocumentsService(records, executor);
        var settings = new TicketSettings(Set.of(), Duration.ofSeconds(Integer.MAX_VALUE), 100);
        this.authority =
                new StoredTokenAuthority(directory, executor, clock, Duration.ofMinutes(1));
        this.impatientAuthority =
                new StoredTokenAuthority(directory, executor, clock, Duration.ZERO);
        this.tickets = new TicketIssuer(authority, () -> settings);
        this.tokens = new OAuthTokenIssuer(Map.of(), authority);
        new TokenRevoker(directory, records, executor);
    }

    static StoredRealmDirectory loadDirectory(SecurityRepository records) {
        var authorizer =
                new DynamicAuthorizer(
                        new AuthProcedureClient(AuthProcedureClient.Limits.DEFAULT),
                        DynamicAuthorizer.CacheSettings.DEFAULT,
                        () -> 0);
        return new StoredRealmDirectory(
                records, (security, authid, connection) -> null, authorizer);
    }

    /** Returns the management procedures by name. They do not wait for tokens in transit. */
    Map<String, ManagementProcedure> procedures() {
        return Stream.of(
                        SecurityProcedures.all(
                                executor,
                                CLEAR_TEXT,
                                () -> null,
                                directory,
                                () -> (session, action, uri, match) -> null),
                        new TicketProcedures(
                                        new TicketIssuer(impatientAuthority, tickets.settings()))
                                .procedures(),
                        new OAuthTokenIssuer(Map.of(), impatientAuthority).procedures())
                .flatMap(Collection::stream)
                .collect(Collectors.toMap(each -> each.operation().name(), each -> each));
    }

    synchronized boolean isBootstrapped() {
        return replica.isBootstrapped();
    }

    /** Waits for an operation and for the operations that its listeners start. */
    <T> T await(CompletionStage<T> operation) {
        T result = operation.toCompletableFuture().join();
        awaitIdle();
        return result;
    }

    private void awaitIdle() {
        executor.execute((transaction, events) -> {}).toCompletableFuture().join();
    }

    /** Applies an event to the replica. */
    void apply(Consumer<Replica> event) {
        int commits = disk.commits();
        applyWithoutWaiting(event);
        if (disk.commits() != commits) {
            awaitIdle();
        }
    }

    synchronized void applyWithoutWaiting(Consumer<Replica> event) {
        event.accept(replica);
        applyEffects();
    }

    private void applyEffects() {
        ReplicaEffects effects = replica.drainEffects();
        if (!effects.changes().isEmpty()) {
            disk.commit(effects.changes());
        }
        effects.messages()
                .forEach(outbound -> cluster.send(name, outbound.node(), outbound.message()));
    }

    MemoryStore snapshot() {
        var changes = new ArrayList<Change>();
        disk.maps()
                .forEach(
                        map ->
                                disk.map(map)
                                        .forEach(
                                                "",
                                                (key, value) ->
                                                        changes.add(Change.put(map, key, value))));
        var copy = new MemoryStore();
        copy.commit(changes);
        return copy;
    }

    /** Returns the stored security records, including those that readers do not see. */
    Map<String, String> storedRecords() {
        var all = new TreeMap<String, String>();
        for (String map : new SecurityMergeRule().maps()) {
            disk.map(map)
                    .forEach(
                            "",
                            (key, value) ->
                                    all.put(
                                            new RecordId(map, key).toString(),
                                            new String(value, StandardCharsets.UTF_8)));
        }
        return all;
    }

    @Override
    public void close() {
        executor.close();
    }

    private record Disk(MemoryStore store) implements ReplicaStorage {
        @Override
        public byte[] read(String map, String key) {
            return store.map(map).get(key).orElse(null);
        }

        @Override
        public void forEach(String map, BiConsumer<String, byte[]> visitor) {
            store.map(map).forEach("", visitor::accept);
        }

        @Override
        public boolean isEmpty(String map) {
            return store.map(map).size() == 0;
        }

        @Override
        public Collection<String> maps() {
            return new TreeSet<>(store.maps());
        }

        @Override
        public Collection<String> corruptKeys(String map) {
            return List.of();
        }
    }

    /** Writes through the replica synchronously. */
    private final class ReplicaStore implements Store {
        @Override
        public RecordMap map(String map) {
            return disk.map(map);
        }

        @Override
        public CompletionStage<Void> commit(List<Change> changes) {
            return compareAndCommit(List.of(), changes, WriteOrigin.USER).thenAccept(done -> {});
        }

        @Override
        public CompletionStage<Boolean> compareAndCommit(
                List<Change> expected, List<Change> changes, WriteOrigin origin) {
            Runnable interleaved = beforeNextCommit;
            beforeNextCommit = () -> {};
            interleaved.run();
            synchronized (SimulatedNode.this) {
                boolean isUnchanged = replica.hasValues(expected);
                if (isUnchanged) {
                    replica.write(changes, origin);
                    applyEffects();
                }
                return CompletableFuture.completedStage(isUnchanged);
            }
        }

        @Override
        public ListenerRegistration listen(ChangeListener listener) {
            return disk.listen(listener);
        }

        @Override
        public String version(String map, String key) {
            return new RecordReceipts(new Disk(disk)).version(map, key);
        }

        @Override
        public boolean hasReceived(String map, String key, String version) {
            synchronized (SimulatedNode.this) {
                return new RecordReceipts(new Disk(disk)).hasReceived(map, key, version);
            }
        }

        @Override
        public boolean isSettled(String map, String key) {
            synchronized (SimulatedNode.this) {
                return new RecordReceipts(new Disk(disk)).isSettled(map, key);
            }
        }

        @Override
        public Set<String> peerNames() {
            var names = new TreeSet<>(Replica.members(new Disk(disk)).active());
            names.remove(name);
            return names;
        }

        @Override
        public boolean isSyncedWith(String node) {
            synchronized (SimulatedNode.this) {
                return replica.protocol().hasSyncedWith(node);
            }
        }

        @Override
        public String incarnation() {
            return disk.incarnation();
        }

        @Override
        public CompletionStage<BackupSummary> backup(Path file) {
            return disk.backup(file);
        }

        @Override
        public CompletionStage<BackupSummary> restore(Path file) {
            throw new UnsupportedOperationException("the simulation replaces disks instead");
        }
    }

    CompletionStage<TicketIssuer.IssuedTicket> browserLogin(Uri realm, String username) {
        var login = new Login(username, List.of(), 0, new ProviderSession("work", ""));
        return tickets.issueFederated(realm, login, "");
    }
}
