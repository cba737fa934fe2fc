package io.patchbay.eventlog;

import io.patchbay.api.session.WampException;
import io.patchbay.json.Json;
import io.patchbay.spi.history.ReadRequest;
import io.patchbay.spi.history.SubscriptionName;
import io.patchbay.spi.realm.Quota;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.RecordMap;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.StoreException;
import io.patchbay.support.spec.Quarantine;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The durable subscriptions in the replicated store. Of concurrent acknowledgements the latest
 * wins, which can only cause duplicates. Confined to the thread of the logs.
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

    /** A change of a record; a deletion if the value is {@code null}. */
    private record Write(@Nullable DurableSubscription value, CompletableFuture<Void> stored) {}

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
            return Optional.ofNullable(write.value);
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
    CompletableFuture<Void> saveWhenValidated(SubscriptionName name, PendingRead read) {
        String key = keyOf(name);
        unvalidated.computeIfAbsent(key, absent -> new HashSet<>()).add(read);
        read.result.whenCompleteAsync(
                (page, failure) -> removeUnvalidated(key, read), context.loop());
        return read.validatedStart.thenCompose(
                position ->
                        removeUnvalidated(key, read)
                                ? save(name, read, position)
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
            SubscriptionName name, PendingRead read, Position position) {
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
        return write(List.of(key), value);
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

    /** Returns the stored subscriptions whose keys have the prefix, by key. */
    Map<String, DurableSubscription> list(String prefix) {
        var found = new LinkedHashMap<String, DurableSubscription>();
        store.map(MAP)
                .forEach(
                        prefix,
                        (key, json) ->
                                DurableSubscription.decode(json)
                                        .ifPresent(value -> found.put(key, value)));
        return found;
    }

    /**
     * Returns the current subscriptions, and deletes the expired and the malformed ones. It deletes
     * none while a member is unreachable, because they may be in use there.
     */
    List<DurableSubscription> expire() {
        long oldest = context.clock().millis() - expiry().toMillis();
        lastDetached.values().removeIf(millis -> millis < oldest);
        var remaining = new ArrayList<DurableSubscription>();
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
                        remaining.add(value.get());
                    } else if (!pending.containsKey(key)) {
                        removals.add(key);
                    }
                };
        store.map(MAP).forEach("", visitor);
        if (!removals.isEmpty() && store.peerNames().stream().allMatch(store::isSyncedWith)) {
            // After a failure, the next call finds them again.
            write(removals, null).thenRunAsync(() -> onExpired(removals.size()), context.loop());
        }
        return remaining;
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
    private CompletableFuture<Void> write(List<String> keys, @Nullable DurableSubscription value) {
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
        groups.values().forEach(this::commit);
    }

    private void commit(Map<String, Write> writes) {
        var changes = new ArrayList<Change>();
        writes.forEach((key, write) -> changes.add(toChange(key, write.value)));
        store.commit(changes).whenComplete((done, failure) -> onCommitted(writes, failure));
    }

    private Change toChange(String key, @Nullable DurableSubscription value) {
        if (value == null) {
            return Change.remove(MAP, key);
        }
        byte[] record =
                stored(key).map(value::encodeReplacing).orElseGet(() -> Json.write(value.toJson()));
        return Change.put(MAP, key, record);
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
