package io.patchbay.security.dynamic;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.permission.AuthorizerDecision;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.json.Json;
import io.patchbay.security.cache.LruMap;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Calls dynamic authorizers. The procedure receives the session details, URI, action and options,
 * and returns a boolean or a dictionary with {@code allow}, {@code disclose} and {@code cache}.
 * Only decisions with {@code cache: true} are kept, in an LRU cache. Thread-safe and non-blocking.
 */
public final class DynamicAuthorizer {
    /** Longer URIs are denied without calling the authorizer. */
    private static final int MAX_URI_LENGTH = 1024;

    /**
     * Keeps the cache, at about 1.5 KiB per entry with a long URI, within its share of the heap.
     */
    private static final int MAX_CACHE_ENTRIES =
            Math.clamp(MemoryPolicy.AUTHORIZER_CACHE.bytes() / 1536, 2000, 100_000);

    private static final Set<Action> ACTIONS =
            EnumSet.of(
                    Action.CALL,
                    Action.PUBLISH,
                    Action.REGISTER,
                    Action.SUBSCRIBE,
                    Action.PRESENCE);

    private final AuthProcedureClient procedureClient;
    private final LongSupplier nanoTime;

    private final Map<CacheKey, CacheEntry> cache;
    private volatile CacheSettings cacheSettings;

    /** The settings of the decision cache. */
    public record CacheSettings(
            @Setting(key = "authorizer.cache.ttl", byDefault = "1m", max = "115d")
                    @Description("Time to live of cached dynamic authorization decisions.")
                    Duration ttl) {
        public static final CacheSettings DEFAULT = new CacheSettings(Duration.ofMinutes(1));
    }

    /**
     * An authorization request, shared by all sessions with the same identity.
     *
     * @param identity a digest, because an identity can have hundreds of roles
     */
    private record CacheKey(
            Uri realm, Uri procedure, String identity, Action action, Uri uri, MatchPolicy match) {}

    private record CacheEntry(AuthorizerDecision decision, long expiresAtNanos) {}

    public DynamicAuthorizer(
            AuthProcedureClient procedureClient,
            CacheSettings cacheSettings,
            LongSupplier nanoTime) {
        this.procedureClient = procedureClient;
        this.cacheSettings = cacheSettings;
        this.nanoTime = nanoTime;

        this.cache = Collections.synchronizedMap(new LruMap<>(() -> MAX_CACHE_ENTRIES));
    }

    public void setCacheSettings(CacheSettings newSettings) {
        cacheSettings = newSettings;
    }

    /** Returns whether the action is subject to dynamic authorization. */
    public static boolean appliesTo(Action action) {
        return ACTIONS.contains(action);
    }

    /** Calls the authorizer unless its decision is cached. The future never fails. */
    public CompletableFuture<AuthorizerDecision> authorize(
            RealmSecurity realm, Uri procedure, Identity identity, AuthorizationRequest request) {
        if (request.uri().toString().length() > MAX_URI_LENGTH) {
            return CompletableFuture.completedFuture(AuthorizerDecision.DENY);
        }
        var key =
                new CacheKey(
                        realm.uri(),
                        procedure,
                        digestOf(identity),
                        request.action(),
                        request.uri(),
                        request.match());
        CacheEntry cached = cache.get(key);
        if (cached != null && cached.expiresAtNanos() - nanoTime.getAsLong() > 0) {
            return CompletableFuture.completedFuture(cached.decision());
        }
        return procedureClient
                .call(realm.uri(), realm, procedure, payload(realm.uri(), identity, request))
                .thenApply(
                        result ->
                                AuthProcedureClient.parse(
                                        realm.uri(), result, args -> parseAndCache(key, args)))
                .thenApply(
                        decision -> {
                            procedureClient.reportSuccess(realm.uri(), procedure);
                            return decision;
                        })
                .exceptionally(failure -> handleFailure(key, failure))
                .toCompletableFuture();
    }

    /** Omits the extra details and the presented token. */
    private static String digestOf(Identity identity) {
        var fields =
                new ArrayList<@Nullable Object>(
                        List.of(
                                identity.authid(),
                                identity.authrole(),
                                identity.authmethod(),
                                identity.authprovider(),
                                identity.activeRoles()));
        Authentication verified = identity.authentication();
        if (verified != null) {
            fields.addAll(List.of(verified.realm(), verified.account(), verified.credentials()));
            fields.add(verified.roleLimit());
        }
        return Base64.getEncoder().encodeToString(Hashes.sha256(Json.write(fields)));
    }

    private static Payload payload(Uri realm, Identity identity, AuthorizationRequest request) {
        ConnectionInfo connection = request.connection();
        var session = new LinkedHashMap<String, @Nullable Object>();
        session.put("realm", realm.toString());
        session.put("session", request.session() == 0 ? null : (Long) request.session());
        session.put("authid", identity.authid());
        session.put("authrole", identity.authrole());
        session.put("authmethod", identity.authmethod());
        session.put("authprovider", identity.authprovider());
        session.put("authextra", identity.authextra().asMap());
        session.put("x_authroles", identity.activeRoles());
        session.put("transport", connection == null ? null : TransportDetails.of(connection));
        return Payload.of(
                session,
                request.uri().toString(),
                request.action().name().toLowerCase(Locale.ROOT),
                request.options().with("match", request.match().wireName()).asMap());
    }

    private AuthorizerDecision parseAndCache(CacheKey key, List<Object> args) {
        Dict fields =
                switch (args.isEmpty() ? null : args.getFirst()) {
                    case Boolean allow -> Dict.of("allow", allow);
                    case Map<?, ?> map -> Dict.copyOf(map);
                    case null, default -> Dict.EMPTY;
                };
        if (!fields.has("allow")) {
            throw new IllegalArgumentException(
                    "the result is not a boolean or a dictionary with 'allow'");
        }
        AuthorizerDecision allowed =
                fields.bool("disclose", false)
                        ? AuthorizerDecision.ALLOW_AND_DISCLOSE
                        : AuthorizerDecision.ALLOW;
        AuthorizerDecision decision =
                fields.bool("allow", false) ? allowed : AuthorizerDecision.DENY;
        if (fields.bool("cache", false)) {
            long ttlNanos = cacheSettings.ttl().toNanos();
            cache.put(key, new CacheEntry(decision, nanoTime.getAsLong() + ttlNanos));
        }
        return decision;
    }

    private AuthorizerDecision handleFailure(CacheKey key, Throwable failure) {
        procedureClient.reportFailure(
                key.realm(),
                key.procedure(),
                "denying authorization: " + WampException.unwrap(failure));
        return AuthorizerDecision.FAILED;
    }
}
