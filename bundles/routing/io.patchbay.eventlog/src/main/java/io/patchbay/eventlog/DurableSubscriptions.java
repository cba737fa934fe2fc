package io.patchbay.eventlog;

import io.patchbay.api.session.WampException;
import io.patchbay.json.Json;
import io.patchbay.spi.realm.Quota;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.RecordMap;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.StoreException;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.spec.Quarantine;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The durable subscriptions in the replicated store. An acknowledgement is merged with the stored
 * position, so that it only advances; {@link SubscriptionMergeRule} does the same between nodes.
 * Confined to the thread of the logs.
 *
 * <p>At most one batch of commits is in flight, so that readers cannot fill the write queue of the
 * store.
 *
 * <p>A key consists of the realm and the hashes of its generation, the user and the name, so that
 * quotas count by prefix. The last two are the ID for operators.
 */
final class DurableSubscriptions {
    static final String MAP = "history.subscriptions";

    private static final Logger LOG = LoggerFactory.getLogger(DurableSubscriptions.class);

    /** An unchanged position is written again after this fraction of the expiry. */
    private static final int RENEWALS_PER_EXPIRY = 100;

    /** The number of records that one round of a sweep or listing decodes. */
    static final int PAGE_RECORDS = 100;

    private static final int MAX_COMMIT_ATTEMPTS = 100;

    private final Store store;
    private final LogContext context;

    /** The latest write of each key that the store has not completed. */
    private final Map<String, Write> pending = new HashMap<>();

    /** The reads that will store their position once it is validated, by key. */
    private final Map<String, Set<PendingRead>> unvalidated = new HashMap<>();

    /** The results of the writes that are not yet part of a commit, by key. */
    private final Map<String, CompletableFuture<Void>> waiting = new HashMap<>();

    /** When each log was last seen detached, in epoch milliseconds by key. */
    private final Map<Long, Long> lastDetached = new HashMap<>();

    private int runningCommits;
    private volatile long expired;

    /**
     * A new value of a record.
     *
     * @param impossible the stored marks to discard, because they would give a gap forever
     * @param followsDeletion whether it also stands for a deletion of the stored record
     */
    private record Update(
            DurableSubscription subscription,
            Set<Map.Entry<Long, Position.Mark>> impossible,
            boolean followsDeletion) {
        byte[] applyTo(byte @Nullable [] stored) {
            if (stored == null || followsDeletion) {
                return Json.write(subscription.toJson());
            }
            return DurableSubscription.decode(stored)
                    .map(previous -> subscription.merge(previous, impossible))
                    .orElse(subscription)
                    .encodeReplacing(stored);
        }
    }

    /** A change of a record; a deletion if the value is {@code null}. */
    private record Write(@Nullable Update value, CompletableFuture<Void> stored) {}

    /**
     * The writes that share a commit. If the store refuses the new subscriptions of a full realm,
     * that must not fail other realms, acknowledgements or deletions.
     */
    private record CommitGroup(String realm, boolean exists, boolean isDeletion) {}

    DurableSubscriptions(Store store, LogContext context) {
        this.store = store;
        this.context = context;
        store.declare(() -> MAP);
    }

    /** Returns the number of subscriptions that this node has expired. Thread-safe. */
    long expired() {
        return expired;
    }

    static String realmPrefix(Uri realm, long generation) {
        return realm + "\0" + Keys.hex(Keys.of(generation));
    }

    private static String userPrefix(SubscriptionName name) {
        return realmPrefix(name.realm(), name.generation())
                + Keys.hex(Keys.of(name.authprovider(), name.authid(), name.account()));
    }

    static String keyOf(SubscriptionName name) {
        return userPrefix(name) + Keys.hex(Keys.of(name.name()));
    }

    /**
     * Returns the subscription that a request names, or empty if it does not exist.
     *
     * @throws WampException if it belongs to another topic
     */
    Optional<DurableSubscription> find(SubscriptionName name, ReadRequest request) {
        Optional<DurableSubscription> found = find(keyOf(name));
        if (found.isPresent() && !found.get().isFor(request)) {
            throw Errors.of(
                    WampError.INVALID_ARGUMENT,
                    "durable subscription '%s' exists for another topic; unsubscribe first"
                            .formatted(name.name()));
        }
        return found;
    }

    private Optional<DurableSubscription> find(String key) {
        Write write = pending.get(key);
        if (write != null) {
            return Optional.ofNullable(write.value).map(Update::subscription);
        }
        return stored(key).flatMap(DurableSubscription::decode);
    }

    private Optional<byte[]> stored(String key) {
        try {
            return store.map(MAP).get(key);
        } catch (CorruptRecordException e) {
            return Optional.empty(); // the reader gets a gap, as after an expiry
        }
    }

    /**
     * Creates or advances a subscription once the log has validated the start of the read, unless
     * it is deleted before. The future fails if it belongs to another topic or exceeds a quota.
     */
    CompletableFuture<Void> saveWhenValidated(
            SubscriptionName name, PendingRead read, EventLog log) {
        String key = keyOf(name);
        unvalidated.computeIfAbsent(key, absent -> new HashSet<>()).add(read);
        read.result.whenCompleteAsync(
                (page, failure) -> removeUnvalidated(key, read), context.loop());
        return read.validatedStart.thenCompose(
                position ->
                        removeUnvalidated(key, read)
                                ? save(name, read, position, log)
                                : CompletableFuture.allOf());
    }

    private boolean removeUnvalidated(String key, PendingRead read) {
        Set<PendingRead> reads = unvalidated.get(key);
        if (reads == null || !reads.remove(read)) {
            return false;
        }
        if (reads.isEmpty()) {
            unvalidated.remove(key);
        }
        return true;
    }

    private CompletableFuture<Void> save(
            SubscriptionName name, PendingRead read, Position position, EventLog log) {
        String key = keyOf(name);
        long now = context.clock().millis();
        var value =
                new DurableSubscription(
                        name.name(),
                        name.authprovider(),
                        name.authid(),
                        read.request.match().wireName(),
                        read.request.topic().toString(),
                        position.format(),
                        now);
        DurableSubscription previous = find(name, read.request).orElse(null);
        Set<Map.Entry<Long, Position.Mark>> impossible = impossibleMarks(key, log);
        if (previous != null) {
            value = value.merge(previous, impossible);
        }
        if (previous == null) {
            checkQuota(read, Quota.USER_DURABLE_SUBSCRIPTIONS, userPrefix(name));
            checkQuota(
                    read,
                    Quota.DURABLE_SUBSCRIPTIONS,
                    realmPrefix(name.realm(), name.generation()));
        } else if (previous.position().equals(value.position())
                && now - previous.lastUsedMillis() < expiry().toMillis() / RENEWALS_PER_EXPIRY) {
            Write write = pending.get(key);
            return write == null ? CompletableFuture.allOf() : write.stored;
        }
        Write replaced = waiting.containsKey(key) ? pending.get(key) : null;
        boolean followsDeletion =
                replaced != null && (replaced.value == null || replaced.value.followsDeletion);
        return write(List.of(key), new Update(value, impossible, followsDeletion));
    }

    private Set<Map.Entry<Long, Position.Mark>> impossibleMarks(String key, EventLog log) {
        return stored(key).flatMap(DurableSubscription::decode).stream()
                .flatMap(stored -> Position.parse(stored.position()).marks().entrySet().stream())
                .filter(mark -> log.isImpossible(mark.getKey(), mark.getValue()))
                .collect(Collectors.toUnmodifiableSet());
    }

    private Duration expiry() {
        return context.settings().get().subscriptionExpiry();
    }

    /** Returns how long a read may wait, so that the next one renews its subscription in time. */
    Duration limitWait(Duration requested) {
        Duration limit = expiry().dividedBy(2);
        return requested.compareTo(limit) < 0 ? requested : limit;
    }

    private void checkQuota(PendingRead read, Quota quota, String prefix) {
        long limit = read.request.quotas().limit(quota);
        if (store.map(MAP).size() + pending.size() >= limit && count(prefix) >= limit) {
            read.reader.onQuotaExceeded(quota);
            throw Errors.of(
                    WampException.QUOTA_EXCEEDED,
                    "realm quota exceeded: " + quota.key() + " is " + limit);
        }
    }

    private int count(String prefix) {
        var keys = new HashSet<String>();
        store.map(MAP).forEach(prefix, (key, value) -> keys.add(key));
        pending.forEach(
                (key, write) -> {
                    if (write.value == null) {
                        keys.remove(key);
                    } else if (key.startsWith(prefix)) {
                        keys.add(key);
                    }
                });
        return keys.size();
    }

    /** Deletes a subscription. The result tells whether it existed or was being created. */
    CompletableFuture<Boolean> delete(String key) {
        Set<PendingRead> overtaken = unvalidated.remove(key);
        if (!pending.containsKey(key) && !Quarantine.exists(store.map(MAP), key)) {
            return CompletableFuture.completedFuture(
                    overtaken != null
                            && overtaken.stream()
                                    .anyMatch(read -> read.start != null && !read.result.isDone()));
        }
        return write(List.of(key), null).thenApply(done -> true);
    }

    /**
     * Visits one page of the stored subscriptions whose keys have the prefix.
     *
     * @return the key after which the next page begins, or empty at the end
     */
    Optional<String> list(
            String prefix, String after, BiConsumer<String, DurableSubscription> visitor) {
        return visitPage(
                prefix,
                after,
                (key, json) ->
                        DurableSubscription.decode(json)
                                .ifPresent(value -> visitor.accept(key, value)));
    }

    private Optional<String> visitPage(String prefix, String after, RecordMap.Visitor visitor) {
        String last = after;
        for (int i = 0; i < PAGE_RECORDS; i++) {
            String key = store.map(MAP).keyAfter(last).orElse(null);
            if (key == null || !key.startsWith(prefix)) {
                return Optional.empty();
            }
            stored(key).ifPresent(json -> visitor.visit(key, json));
            last = key;
        }
        return Optional.of(last);
    }

    /**
     * Visits the current subscriptions of one page, and deletes the expired and the malformed ones.
     * It deletes none while a member is unreachable, because they may be in use there.
     *
     * @return the key after which the next page begins, or empty at the end, once the deletions
     *     have ended
     */
    CompletableFuture<Optional<String>> expire(
            String after, Consumer<DurableSubscription> remaining) {
        long oldest = context.clock().millis() - expiry().toMillis();
        lastDetached.values().removeIf(millis -> millis < oldest);
        var removals = new ArrayList<String>();
        RecordMap.Visitor visitor =
                (key, json) -> {
                    Optional<DurableSubscription> value =
                            DurableSubscription.decode(json)
                                    .filter(
                                            found ->
                                                    found.lastUsedMillis() >= oldest
                                                            || isExpiryPostponed(found));
                    if (value.isPresent()) {
                        remaining.accept(value.get());
                    } else if (!pending.containsKey(key)) {
                        removals.add(key);
                    }
                };
        Optional<String> next = visitPage("", after, visitor);
        if (!removals.isEmpty() && store.peerNames().stream().allMatch(store::isSyncedWith)) {
            // After a failure, the next sweep finds them again.
            return write(removals, null)
                    .thenRunAsync(() -> onExpired(removals.size()), context.loop())
                    .handle((done, failure) -> next);
        }
        return CompletableFuture.completedFuture(next);
    }

    /** Restarts the expiry of a detached log's subscriptions, which their readers cannot renew. */
    void postponeExpiry(long log) {
        lastDetached.put(log, context.clock().millis());
    }

    private boolean isExpiryPostponed(DurableSubscription subscription) {
        return lastDetached.containsKey(Position.parse(subscription.position()).log());
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void onExpired(int count) {
        expired += count;
        LOG.info("Deleted {} expired durable subscriptions", count);
    }

    /** Stores or deletes records. The future fails with a {@link WampException}. */
    private CompletableFuture<Void> write(List<String> keys, @Nullable Update value) {
        var commits = new ArrayList<CompletableFuture<Void>>();
        for (String key : keys) {
            // A write that replaces a waiting one shares its result.
            CompletableFuture<Void> stored =
                    waiting.computeIfAbsent(key, absent -> new CompletableFuture<>());
            pending.put(key, new Write(value, stored));
            commits.add(stored);
        }
        if (runningCommits == 0) {
            commitWaitingWrites();
        }
        return CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new));
    }

    /** Starts the commits of the writes that are not yet part of one. */
    void commitWaitingWrites() {
        var groups = new HashMap<CommitGroup, Map<String, Write>>();
        for (String key : waiting.keySet()) {
            Write write = Objects.requireNonNull(pending.get(key));
            String realm = key.substring(0, Math.max(0, key.indexOf('\0')));
            var group = new CommitGroup(realm, stored(key).isPresent(), write.value == null);
            groups.computeIfAbsent(group, absent -> new HashMap<>()).put(key, write);
        }
        waiting.clear();
        runningCommits += groups.size();
        groups.values().forEach(writes -> commit(writes, 1));
    }

    /**
     * Commits unless a change has arrived from another node meanwhile, which would be overwritten.
     * Further attempts run on the thread of the store.
     */
    private void commit(Map<String, Write> writes, int attempt) {
        var expected = new ArrayList<Change>();
        var changes = new ArrayList<Change>();
        writes.forEach(
                (key, write) -> {
                    if (write.value == null) {
                        changes.add(Change.remove(MAP, key));
                    } else {
                        byte[] stored = stored(key).orElse(null);
                        expected.add(new Change(MAP, key, stored));
                        changes.add(Change.put(MAP, key, write.value.applyTo(stored)));
                    }
                });
        store.compareAndCommit(expected, changes, WriteOrigin.USER)
                .whenComplete(
                        (isCommitted, failure) -> {
                            if (failure != null || isCommitted) {
                                onCommitted(writes, failure);
                            } else if (attempt < MAX_COMMIT_ATTEMPTS) {
                                commit(writes, attempt + 1);
                            } else {
                                onCommitted(writes, new ConcurrentModificationException());
                            }
                        });
    }

    /** Runs on the thread of the store, because that of the logs may have stopped. */
    private void onCommitted(Map<String, Write> writes, @Nullable Throwable failure) {
        Runnable next =
                () -> {
                    writes.forEach(pending::remove);
                    if (--runningCommits == 0) {
                        commitWaitingWrites();
                    }
                };
        context.loop().execute(next);
        for (Write write : writes.values()) {
            if (failure == null) {
                write.stored.complete(null);
            } else {
                write.stored.completeExceptionally(Errors.unavailable(describe(failure)));
            }
        }
    }

    /** Omits the other messages of the store, which contain file names. */
    private static String describe(Throwable failure) {
        return WampException.unwrap(failure) instanceof StoreException e
                        && e.reason() == StoreException.Reason.QUOTA_EXCEEDED
                ? String.valueOf(e.getMessage())
                : "the store cannot write the durable subscription";
    }
}
