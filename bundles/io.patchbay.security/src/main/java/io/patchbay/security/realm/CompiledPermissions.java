package io.patchbay.security.realm;

import io.patchbay.api.permission.Action;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The permissions compiled from all grants that apply to a role set. An action is allowed if a
 * grant allows it and none denies it. Role sets share the indexes of their roles, so an instance
 * does not grow with the number of grants. Thread-safe and lock-free.
 */
final class CompiledPermissions {
    /** Permissions that allow nothing. */
    static final CompiledPermissions NONE = new CompiledPermissions(List.of());

    private static final int FALLBACK_CACHE_SIZE = 8;
    private static final int MIN_CACHE_SIZE = 64;
    private static final int MAX_CACHE_SIZE = 4096;
    private static final int MAX_CACHED_URI_LENGTH = 128;

    private final List<GrantIndex> active;
    private final List<GrantIndex> inactive;
    private final int globalActions;

    /**
     * A two-way set-associative cache. Entries are immutable, so a data race at worst repeats a
     * lookup.
     */
    private final @Nullable CacheEntry[] cache;

    private record CacheEntry(Uri uri, int actions) {}

    CompiledPermissions(List<CompiledGrant> grants) {
        this(List.of(new GrantIndex(grants)), List.of(), size -> true);
    }

    /**
     * @param active the grants of the active roles
     * @param inactive the grants of the other roles, of which only denials apply
     * @param cacheBudget reserves a number of cache entries, or returns {@code false}
     */
    CompiledPermissions(
            List<GrantIndex> active, List<GrantIndex> inactive, IntPredicate cacheBudget) {
        this.active = List.copyOf(active);
        this.inactive = List.copyOf(inactive);
        this.globalActions = combine(GrantIndex::globalEffects);
        int size = cacheSize(active.stream().mapToInt(index -> index.grants().size()).sum());
        this.cache = new CacheEntry[cacheBudget.test(size) ? size : FALLBACK_CACHE_SIZE];
    }

    /**
     * Returns a power of two that grows with the number of grants, as more grants suggest more
     * distinct URIs.
     */
    private static int cacheSize(int grantCount) {
        int size = Math.clamp(4L * grantCount, MIN_CACHE_SIZE, MAX_CACHE_SIZE);
        return Integer.highestOneBit(size - 1) << 1;
    }

    /** Returns the actions that the effects of all roles allow. */
    private int combine(ToIntFunction<GrantIndex> effectsOf) {
        int effects = 0;
        for (GrantIndex index : active) {
            effects |= effectsOf.applyAsInt(index);
        }
        for (GrantIndex index : inactive) {
            effects |= GrantIndex.denials(effectsOf.applyAsInt(index));
        }
        return GrantIndex.allowedActions(effects);
    }

    /** Returns the applicable grants. */
    List<CompiledGrant> grants(Predicate<CompiledGrant> filter) {
        return Stream.concat(
                        active.stream().flatMap(index -> index.grants().stream()),
                        inactive.stream()
                                .flatMap(index -> index.grants().stream())
                                .filter(CompiledGrant::denies))
                .filter(filter)
                .toList();
    }

    int roleCount() {
        return active.size() + inactive.size();
    }

    /** Returns whether the action is allowed on every URI that the URI or pattern matches. */
    boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
        int bit = 1 << action.ordinal();
        return (globalActions & bit) != 0
                || (match == MatchPolicy.EXACT
                        ? (allowedActions(uri) & bit) != 0
                        : allowsPattern(bit, uri, match));
    }

    /** Returns the grants that decide a permission on a URI or pattern, in no particular order. */
    List<CompiledGrant> decidingGrants(String permission, Uri uri, MatchPolicy match) {
        return grants(grant -> grant.decides(permission, uri, match));
    }

    private boolean allowsPattern(int bit, Uri pattern, MatchPolicy match) {
        boolean isGranted = false;
        for (CompiledGrant grant : grants(each -> (each.actions() & bit) != 0)) {
            if (!grant.denies()) {
                isGranted = isGranted || grant.covers(pattern, match);
            } else if (grant.intersects(pattern, match)) {
                return false;
            }
        }
        return isGranted;
    }

    /**
     * Returns the actions allowed on a URI. Clients choose the URIs, so the cache limits both their
     * number and length.
     */
    private int allowedActions(Uri uri) {
        // Routing needs the string hash anyway, and a collision only causes a cache miss.
        int hash = uri.toString().hashCode();
        int slot = (hash ^ hash >>> 16) & cache.length - 1;
        CacheEntry recent = cache[slot];
        if (recent != null && recent.uri.equals(uri)) {
            return recent.actions;
        }
        CacheEntry earlier = cache[slot ^ 1];
        if (earlier != null && earlier.uri.equals(uri)) {
            return earlier.actions;
        }
        int actions = combine(index -> index.effects(uri));
        if (uri.toString().length() <= MAX_CACHED_URI_LENGTH) {
            cache[slot ^ 1] = recent;
            cache[slot] = new CacheEntry(uri, actions);
        }
        return actions;
    }
}
