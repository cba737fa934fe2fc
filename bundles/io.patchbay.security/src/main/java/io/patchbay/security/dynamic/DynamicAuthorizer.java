package io.patchbay.security.dynamic;

import io.patchbay.api.permission.Action;
import io.patchbay.api.realm.RealmSecurity;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.security.cache.LruMap;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Calls a realm's dynamic authorizer and caches its decisions in an LRU cache. The procedure
 * receives the client, URI, action and options, and returns a boolean or a dictionary with {@code
 * allow} and {@code cache}. A failed call denies the action. Thread-safe and non-blocking.
 */
public final class DynamicAuthorizer {
    private static final Logger LOG = LoggerFactory.getLogger(DynamicAuthorizer.class);

    /** Longer URIs are denied without calling the authorizer. */
    private static final int MAX_URI_LENGTH = 1024;

    /**
     * Keeps the cache, at about 1.5 KiB per entry with a long URI, within a twentieth of the heap.
     */
    private static final int MAX_ENTRIES_IN_HEAP =
            Math.clamp(NodeMemory.SHARED.limit() / 8 / 1536, 2000, Integer.MAX_VALUE);

    /** How long the denial after a failed call is cached. */
    private static final long FAILURE_TTL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Set<Action> ACTIONS =
            EnumSet.of(Action.CALL, Action.PUBLISH, Action.REGISTER, Action.SUBSCRIBE);

    private final AuthProcedureClient procedureClient;
    private final LongSupplier nanoTime;
    private final RateLimitedLogger warnings = new RateLimitedLogger(LOG);
    private final Map<CacheKey, CompletableFuture<Void>> inFlight = new ConcurrentHashMap<>();
    private final Map<CacheKey, CacheEntry> cache;
    private volatile CacheSettings cacheSettings;

    /**
     * The limits of the decision cache.
     *
     * @param maxEntries the maximum number of decisions
     * @param ttlS their time to live, in seconds
     */
    public record CacheSettings(int maxEntries, int ttlS) {
        public static final CacheSettings DEFAULT = new CacheSettings(100_000, 60);
    }

    /** An authorization request, shared by all sessions with the same identity. */
    private record CacheKey(
            Uri realm,
            Uri procedure,
            Identity identity,
            Action action,
            Uri uri,
            MatchPolicy match) {
        CacheKey {
            // The extra details and the presented token are not part of the key.
            Authentication verified = identity.authentication();
            identity =
                    identity.withExtra(Dict.EMPTY)
                            .withAuthentication(
                                    verified == null
                                            ? null
                                            : new Authentication(
                                                    verified.realm(),
                                                    verified.account(),
                                                    verified.credentials(),
                                                    verified.roleLimit(),
                                                    Authentication.NO_EXPIRY));
        }
    }

    private record CacheEntry(boolean allows, long expiresAtNanos) {}

    public DynamicAuthorizer(
            AuthProcedureClient procedureClient,
            CacheSettings cacheSettings,
            LongSupplier nanoTime) {
        this.procedureClient = procedureClient;
        this.cacheSettings = cacheSettings;
        this.nanoTime = nanoTime;
        // A new decision must survive from prepare() to allows(), or the action is denied.
        this.cache =
                Collections.synchronizedMap(
                        new LruMap<>(
                                () ->
                                        Math.min(
                                                this.cacheSettings.maxEntries(),
                                                MAX_ENTRIES_IN_HEAP)));
    }

    public void setCacheSettings(CacheSettings newSettings) {
        cacheSettings = newSettings;
    }

    /** Returns whether the action is subject to dynamic authorization. */
    private static boolean appliesTo(Action action) {
        return ACTIONS.contains(action);
    }

    /**
     * Calls the authorizer unless the decision is cached. Identical concurrent requests share one
     * call.
     *
     * @return a stage that completes once the decision is cached, or {@code null} if no call is
     *     needed
     */
    public @Nullable CompletionStage<Void> prepare(
            RealmSecurity realm,
            Uri procedure,
            Identity identity,
            Action action,
            Uri uri,
            MatchPolicy match) {
        var key = new CacheKey(realm.uri(), procedure, identity, action, uri, match);
        if (!appliesTo(action) || uri.toString().length() > MAX_URI_LENGTH || isCached(key)) {
            return null;
        }
        var future = new CompletableFuture<Void>();
        CompletableFuture<Void> existing = inFlight.putIfAbsent(key, future);
        if (existing != null) {
            return existing;
        }
        call(realm, key)
                .whenComplete(
                        (result, failure) -> {
                            cacheDecision(key, result, failure);
                            inFlight.remove(key);
                            future.complete(null);
                        });
        return future;
    }

    private CompletionStage<Payload> call(RealmSecurity realm, CacheKey key) {
        Identity identity = key.identity();
        var client = new LinkedHashMap<String, Object>();
        client.put("realm", key.realm().toString());
        client.put("authid", identity.authid());
        client.put("authrole", identity.authrole());
        client.put("authmethod", identity.authmethod());
        client.put("authprovider", identity.authprovider());
        client.put("x_authroles", identity.roles());
        Payload payload =
                Payload.of(
                        client,
                        key.uri().toString(),
                        key.action().name().toLowerCase(Locale.ROOT),
                        Map.of("match", key.match().wireName()));
        return procedureClient.call(realm, key.procedure(), payload);
    }

    private void cacheDecision(
            CacheKey key, @Nullable Payload result, @Nullable Throwable failure) {
        Object value = result == null || result.args().isEmpty() ? null : result.args().get(0);
        Map<?, ?> fields =
                value instanceof Map<?, ?> map ? map : Collections.singletonMap("allow", value);
        long now = nanoTime.getAsLong();
        if (fields.get("allow") instanceof Boolean allows) {
            int ttlS = Boolean.FALSE.equals(fields.get("cache")) ? 0 : cacheSettings.ttlS();
            cache.put(key, new CacheEntry(allows, now + TimeUnit.SECONDS.toNanos(ttlS)));
        } else {
            Object cause =
                    failure == null
                            ? "the result is not a boolean or a dictionary with 'allow'"
                            : WampException.unwrap(failure);
            warnings.warn(key.realm(), key.procedure(), "denying authorization: " + cause);
            cache.put(key, new CacheEntry(false, now + FAILURE_TTL_NANOS));
        }
    }

    private boolean isCached(CacheKey key) {

        CacheEntry entry = cache.get(key);
        return entry != null && entry.expiresAtNanos() - nanoTime.getAsLong() > 0;
    }

    /**
     * Returns the most recent decision, even if it has expired, or {@code false} if none is cached.
     */
    public boolean allows(
            RealmSecurity realm,
            Uri procedure,
            Identity identity,
            Action action,
            Uri uri,
            MatchPolicy match) {
        if (!appliesTo(action)) {
            return true;
        }
        var key = new CacheKey(realm.uri(), procedure, identity, action, uri, match);

        CacheEntry entry = cache.get(key);
        return entry != null && entry.allows();
    }
}
