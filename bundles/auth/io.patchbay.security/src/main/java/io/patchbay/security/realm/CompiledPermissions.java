package io.patchbay.security.realm;

import io.patchbay.api.permission.Action;
import io.patchbay.security.record.NamePattern;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The permissions compiled from all grants that apply to a role set. An action is allowed if a
 * grant allows it and none denies it. Role sets share the indexes of their roles, so an instance
 * does not grow with the number of grants. Thread-safe and lock-free.
 */
final class CompiledPermissions {
    private static final AtomicLong IDS = new AtomicLong();

    /** Permissions that allow nothing. */
    static final CompiledPermissions NONE = new CompiledPermissions(List.of());

    private static final int MIN_CACHE_SIZE = 256;
    private static final int MAX_CACHE_SIZE = 16_384;
    private static final int MAX_CACHED_URI_LENGTH = 128;

    /** The instance of the role set, which has no user. */
    private final CompiledPermissions shared;

    private final RoleIndexes active;
    private final RoleIndexes inactive;
    private final int globalActions;
    private final boolean hasPerUserGrants;

    /** Is {@link OwnGroups#NONE} unless a grant needs the groups. */
    private final OwnGroups groups;

    /** The URI component that replaces {@code {authid}}. If empty, such grants match nothing. */
    private final String user;

    /**
     * A two-way set-associative cache that the role sets of a policy share. Entries are immutable,
     * so a data race at worst repeats a lookup.
     */
    private final @Nullable CacheEntry[] cache;

    /** Identifies the role set in the cache, which must not retain it. */
    private final long id;

    record CacheEntry(long owner, Uri uri, int effects) {}

    CompiledPermissions(List<CompiledGrant> grants) {
        this(
                new RoleIndexes(GrantTable.EMPTY, GrantTable.EMPTY, new GrantIndex(grants)),
                new RoleIndexes(GrantTable.EMPTY, GrantTable.EMPTY),
                OwnGroups.NONE,
                newCache(grants.size()));
    }

    /**
     * @param active the grants of the active roles
     * @param inactive the grants of the other roles, of which only denials apply
     * @param cache a result of {@link #newCache}
     */
    CompiledPermissions(
            RoleIndexes active,
            RoleIndexes inactive,
            OwnGroups groups,
            @Nullable CacheEntry[] cache) {
        this.shared = this;
        this.active = active;
        this.inactive = inactive;
        this.globalActions = GrantIndex.allowedActions(combine(GrantIndex::globalEffects));
        this.hasPerUserGrants =
                Stream.concat(active.stream(), inactive.stream())
                        .anyMatch(GrantIndex::hasPerUserGrants);
        this.groups =
                Stream.concat(active.stream(), inactive.stream())
                                .anyMatch(GrantIndex::hasPerGroupGrants)
                        ? groups
                        : OwnGroups.NONE;
        this.user = "";
        this.cache = cache;
        this.id = IDS.incrementAndGet();
    }

    private CompiledPermissions(CompiledPermissions shared, String user) {
        this.shared = shared.shared;
        this.active = shared.active;
        this.inactive = shared.inactive;
        this.globalActions = shared.globalActions;
        this.hasPerUserGrants = shared.hasPerUserGrants;
        this.groups = shared.groups;
        this.cache = shared.cache;
        this.id = shared.id;
        this.user = user;
    }

    /** Returns the permissions of one user, which share the indexes and the cache with these. */
    CompiledPermissions forUser(String authid) {
        return hasPerUserGrants ? new CompiledPermissions(this, Uri.toComponent(authid)) : this;
    }

    CompiledPermissions shared() {
        return shared;
    }

    /** Like {@link #forUser}, for a name that is the result of {@link #user}. */
    CompiledPermissions withUser(String component) {
        return hasPerUserGrants ? new CompiledPermissions(this, component) : this;
    }

    /** The size is a power of two. More grants suggest more distinct URIs and role sets. */
    static @Nullable CacheEntry[] newCache(int grantCount) {
        int size = Math.clamp(16L * grantCount, MIN_CACHE_SIZE, MAX_CACHE_SIZE);
        return new CacheEntry[Integer.highestOneBit(size)];
    }

    /** Returns the combined effects of all roles. */
    private int combine(ToIntFunction<GrantIndex> effectsOf) {
        return active.combine(effectsOf) | GrantIndex.denials(inactive.combine(effectsOf));
    }

    /** Returns the applicable grants. */
    Stream<CompiledGrant> grants() {
        return Stream.concat(
                        active.stream().flatMap(index -> index.grants().stream()),
                        inactive.stream().flatMap(index -> index.denyingGrants().stream()))
                .filter(this::appliesToUser);
    }

    private boolean appliesToUser(CompiledGrant grant) {
        NamePattern named = grant.named();
        return named == null || (named.isPerGroup() ? !groups.isEmpty() : !user.isEmpty());
    }

    RequestedUri request(Uri uri, MatchPolicy match) {
        return new RequestedUri(uri, match, user, groups);
    }

    /** Returns the URI component that replaces {@code {authid}}, or an empty string. */
    String user() {
        return user;
    }

    /** Returns whether the action is allowed on every URI that the URI or pattern matches. */
    boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
        int bit = 1 << action.ordinal();
        return (globalActions & bit) != 0
                || (match == MatchPolicy.EXACT
                        ? (allowedActions(uri) & bit) != 0
                        : allowsPattern(bit, uri, match));
    }

    /** Returns whether the grants without {@code {authid}} allow the action on a URI. */
    boolean isAllowedForAnyName(Action action, Uri uri) {
        int actions = globalActions | GrantIndex.allowedActions(sharedEffects(uri));
        return (actions & 1 << action.ordinal()) != 0;
    }

    /** Returns the grants that decide a permission on a URI or pattern, in no particular order. */
    List<CompiledGrant> decidingGrants(String permission, RequestedUri request) {
        return grants().filter(grant -> grant.hasPermission(permission) && grant.decides(request))
                .toList();
    }

    private boolean allowsPattern(int bit, Uri pattern, MatchPolicy match) {
        RequestedUri request = request(pattern, match);
        int effects =
                active.combine(
                        index -> index.effects(pattern, match) | index.perGroupEffects(request));
        if (!user.isEmpty()) {
            effects |= active.combine(index -> index.perUserEffects(request));
        }
        // A denial also applies if it only intersects the pattern, which the indexes cannot find.
        return (effects & bit) != 0
                && Stream.concat(active.stream(), inactive.stream())
                        .flatMap(index -> index.denyingGrants().stream())
                        .filter(grant -> (grant.actions() & bit) != 0 && appliesToUser(grant))
                        .noneMatch(grant -> grant.decides(request));
    }

    private int allowedActions(Uri uri) {
        int effects = sharedEffects(uri);
        if (!user.isEmpty() && uri.toString().contains(user)) {
            RequestedUri request = request(uri, MatchPolicy.EXACT);
            effects |= combine(index -> index.perUserEffects(request));
        }
        return GrantIndex.allowedActions(effects);
    }

    /**
     * Returns the effects on a URI that are the same for all users of the role set. Clients choose
     * the URIs, so the cache limits both their number and length.
     */
    private int sharedEffects(Uri uri) {
        // Routing needs the string hash anyway, and a collision only causes a cache miss.
        int hash = uri.toString().hashCode() + (int) id * 0x9E3779B9;
        int slot = (hash ^ hash >>> 16) & cache.length - 1;
        CacheEntry recent = cache[slot];
        if (recent != null && recent.owner == id && recent.uri.equals(uri)) {
            return recent.effects;
        }
        CacheEntry earlier = cache[slot ^ 1];
        if (earlier != null && earlier.owner == id && earlier.uri.equals(uri)) {
            return earlier.effects;
        }
        int effects = combine(index -> index.effects(uri, MatchPolicy.EXACT));
        if (!groups.isEmpty()) {
            RequestedUri request = request(uri, MatchPolicy.EXACT);
            effects |= combine(index -> index.perGroupEffects(request));
        }
        if (uri.toString().length() <= MAX_CACHED_URI_LENGTH) {
            cache[slot ^ 1] = recent;
            cache[slot] = new CacheEntry(id, uri, effects);
        }
        return effects;
    }
}
