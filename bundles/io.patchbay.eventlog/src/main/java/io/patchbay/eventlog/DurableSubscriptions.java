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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The durable subscriptions in the replicated store. Of concurrent acknowledgements the latest
 * wins, which can only cause duplicates. Confined to the thread of the logs.
 *
 * <p>At most one commit is in flight, so that readers cannot fill the write queue of the store.
 *
 * <p>A key consists of the hashes of the realm, the user and the name, so that quotas count by
 * prefix. The last two are the ID for operators.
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

    private CompletableFuture<Void> nextCommit = new CompletableFuture<>();
    private boolean isCommitting;
    private volatile long expired;

    /** A change of a record; a deletion if the value is {@code null}. */
    private record Write(@Nullable DurableSubscription value, CompletableFuture<Void> stored) {}

    DurableSubscriptions(Store store, LogContext context) {
        this.store = store;
        this.context = context;
    }

    /** Returns the number of subscriptions that this node has expired. Thread-safe. */
    long expired() {
        return expired;
    }

    static String realmPrefix(Uri realm, long generation) {
        return Keys.hex(Keys.of(realm, generation));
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
     * Creates or advances a subscription.
     *
     * @throws WampException if it belongs to another topic or exceeds a quota
     */
    CompletableFuture<Void> save(SubscriptionName name, PendingRead read, Position position) {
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

    /** Deletes a subscription. The result tells whether it existed. */
    CompletableFuture<Boolean> delete(String key) {
        if (!pending.containsKey(key) && !Quarantine.exists(store.map(MAP), key)) {
            return CompletableFuture.completedFuture(false);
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
        var remaining = new ArrayList<DurableSubscription>();
        var removals = new ArrayList<String>();
        RecordMap.Visitor visitor =
                (key, json) -> {
                    Optional<DurableSubscription> value =
                            DurableSubscription.decode(json)
                                    .filter(found -> found.lastUsedMillis() >= oldest);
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

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void onExpired(int count) {
        expired += count;
        LOG.info("Deleted {} expired durable subscriptions", count);
    }

    /** Stores or deletes records. The future fails with a {@link WampException}. */
    private CompletableFuture<Void> write(List<String> keys, @Nullable DurableSubscription value) {
        var write = new Write(value, nextCommit);
        keys.forEach(key -> pending.put(key, write));
        if (!isCommitting) {
            commitWaitingWrites();
        }
        return write.stored;
    }

    /** Starts a commit of the writes that are not yet part of one. */
    void commitWaitingWrites() {
        CompletableFuture<Void> stored = nextCommit;
        List<Change> changes =
                pending.entrySet().stream()
                        .filter(entry -> entry.getValue().stored == stored)
                        .map(entry -> toChange(entry.getKey(), entry.getValue().value))
                        .toList();
        isCommitting = !changes.isEmpty();
        if (isCommitting) {
            nextCommit = new CompletableFuture<>();
            store.commit(changes).whenComplete((done, failure) -> onCommitted(stored, failure));
        }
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
    private void onCommitted(CompletableFuture<Void> stored, @Nullable Throwable failure) {
        Runnable next =
                () -> {
                    pending.values().removeIf(write -> write.stored == stored);
                    commitWaitingWrites();
                };
        context.loop().execute(next);
        if (failure == null) {
            stored.complete(null);
        } else {
            stored.completeExceptionally(
                    Errors.unavailable("the store cannot write the durable subscription"));
        }
    }
}
