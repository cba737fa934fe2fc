package io.patchbay.eventlog;

import io.patchbay.api.session.WampException;
import io.patchbay.json.Json;
import io.patchbay.spi.history.ReadRequest;
import io.patchbay.spi.history.SubscriptionName;
import io.patchbay.spi.realm.Quota;
import io.patchbay.spi.realm.RealmQuotas;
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
 * <p>A key consists of the hashes of the realm, the user and the name, so that quotas count by
 * prefix. The last two are the ID for operators.
 */
final class DurableSubscriptions {
    static final String MAP = "history.subscriptions";

    private static final Logger LOG = LoggerFactory.getLogger(DurableSubscriptions.class);
    private static final long DEFAULT_REALM_QUOTA = 10_000;
    private static final long DEFAULT_USER_QUOTA = 100;

    /** An unchanged position is written again after this fraction of the expiry. */
    private static final int RENEWALS_PER_EXPIRY = 100;

    private final Store store;
    private final LogContext context;

    /** The latest write of each key that the store has not completed. */
    private final Map<String, Write> pending = new HashMap<>();

    private volatile long expired;

    private record Write(DurableSubscription value, CompletableFuture<Void> stored) {}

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
                + Keys.hex(Keys.of(name.authprovider(), name.authid()));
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
            return Optional.of(write.value);
        }
        try {
            return store.map(MAP).get(key).flatMap(DurableSubscription::decode);
        } catch (CorruptRecordException e) {
            return Optional.empty(); // the reader gets a gap, as after an expiry
        }
    }

    /** Creates or advances a subscription. The future fails with a {@link WampException}. */
    CompletableFuture<Void> save(SubscriptionName name, ReadRequest request, Position position) {
        String key = keyOf(name);
        long now = context.clock().millis();
        var value =
                new DurableSubscription(
                        name.name(),
                        name.authprovider(),
                        name.authid(),
                        request.match().wireName(),
                        request.topic().toString(),
                        position.format(),
                        now);
        DurableSubscription previous = find(key).orElse(null);
        if (previous == null) {
            String refusal = checkQuotas(name, request.quotas());
            if (refusal != null) {
                return CompletableFuture.failedFuture(
                        Errors.of(WampException.QUOTA_EXCEEDED, refusal));
            }
        } else if (previous.position().equals(value.position())
                && now - previous.lastUsedMillis() < expiryMillis() / RENEWALS_PER_EXPIRY) {
            Write write = pending.get(key);
            return write == null ? CompletableFuture.allOf() : write.stored;
        }
        var write =
                new Write(value, commit(List.of(Change.put(MAP, key, Json.write(value.toJson())))));
        pending.put(key, write);
        write.stored.whenCompleteAsync(
                (done, failure) -> pending.remove(key, write), context.loop());
        return write.stored;
    }

    private long expiryMillis() {
        return context.settings().get().subscriptionExpiry().toMillis();
    }

    /** Returns why another subscription is refused, or {@code null}. */
    private @Nullable String checkQuotas(SubscriptionName name, RealmQuotas quotas) {
        String refusal =
                checkQuota(
                        quotas,
                        Quota.USER_DURABLE_SUBSCRIPTIONS,
                        DEFAULT_USER_QUOTA,
                        userPrefix(name));
        String realm = realmPrefix(name.realm(), name.generation());
        return refusal != null
                ? refusal
                : checkQuota(quotas, Quota.DURABLE_SUBSCRIPTIONS, DEFAULT_REALM_QUOTA, realm);
    }

    private @Nullable String checkQuota(
            RealmQuotas quotas, Quota quota, long byDefault, String prefix) {
        long limit = quotas.limits().getOrDefault(quota, byDefault);
        if (store.map(MAP).size() + pending.size() < limit) {
            return null;
        }
        var keys = new HashSet<String>();
        store.map(MAP).forEach(prefix, (key, value) -> keys.add(key));
        pending.keySet().stream().filter(key -> key.startsWith(prefix)).forEach(keys::add);
        return keys.size() < limit ? null : "realm quota exceeded: " + quota.key() + " is " + limit;
    }

    /** Deletes a subscription. The result tells whether it existed. */
    CompletableFuture<Boolean> delete(String key) {
        if (pending.remove(key) == null && !Quarantine.exists(store.map(MAP), key)) {
            return CompletableFuture.completedFuture(false);
        }
        return commit(List.of(Change.remove(MAP, key))).thenApply(done -> true);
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

    /** Deletes the expired and the malformed subscriptions, and returns the others. */
    List<DurableSubscription> expire() {
        long oldest = context.clock().millis() - expiryMillis();
        var remaining = new ArrayList<DurableSubscription>();
        var removals = new ArrayList<Change>();
        RecordMap.Visitor visitor =
                (key, json) -> {
                    Optional<DurableSubscription> value =
                            DurableSubscription.decode(json)
                                    .filter(found -> found.lastUsedMillis() >= oldest);
                    if (value.isPresent()) {
                        remaining.add(value.get());
                    } else if (!pending.containsKey(key)) {
                        removals.add(Change.remove(MAP, key));
                    }
                };
        store.map(MAP).forEach("", visitor);
        if (!removals.isEmpty()) {
            // After a failure, the next call finds them again.
            commit(removals).thenRunAsync(() -> onExpired(removals.size()), context.loop());
        }
        return remaining;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void onExpired(int count) {
        expired += count;
        LOG.info("Deleted {} expired durable subscriptions", count);
    }

    private CompletableFuture<Void> commit(List<Change> changes) {
        return store.commit(changes)
                .toCompletableFuture()
                .exceptionally(
                        failure -> {
                            throw Errors.unavailable(
                                    "the store cannot write the durable subscription");
                        });
    }
}
