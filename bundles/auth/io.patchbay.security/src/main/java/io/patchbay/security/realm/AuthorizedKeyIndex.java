package io.patchbay.security.realm;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds a realm's users by public key. The index is built in the background when it is first
 * needed, because most realms never need it. Thread-safe.
 */
final class AuthorizedKeyIndex {
    /** Bounds the work of a login with a key that many users share. */
    private static final int MAX_OWNERS = 16;

    private final Supplier<List<String>> usernames;
    private final Function<String, List<String>> currentKeys;
    private final Map<String, Set<String>> ownersByKey = new ConcurrentHashMap<>();
    private final Map<String, List<String>> keysByOwner = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable CompletableFuture<Void>> built =
            new AtomicReference<>();

    /**
     * @param currentKeys returns the keys of a user, or none if the user cannot log in
     */
    AuthorizedKeyIndex(
            Supplier<List<String>> usernames, Function<String, List<String>> currentKeys) {
        this.usernames = usernames;
        this.currentKeys = currentKeys;
    }

    /** Returns up to {@link #MAX_OWNERS} of the users with the key. */
    CompletionStage<List<String>> owners(String key) {
        return build().thenApply(
                        done ->
                                ownersByKey.getOrDefault(key, Set.of()).stream()
                                        .limit(MAX_OWNERS)
                                        .toList());
    }

    private CompletableFuture<Void> build() {
        var future = new CompletableFuture<Void>();
        CompletableFuture<Void> existing = built.compareAndExchange(null, future);
        if (existing != null) {
            return existing;
        }
        Thread.ofVirtual().name("patchbay-key-index").start(() -> scan(future));
        return future;
    }

    private void scan(CompletableFuture<Void> future) {
        try {
            usernames.get().forEach(this::userChanged);
            future.complete(null);
        } catch (RuntimeException e) {
            built.set(null); // the next login tries again
            future.completeExceptionally(e);
        }
    }

    /** Reads the user's keys again. */
    void userChanged(String username) {
        if (built.get() != null) {
            keysByOwner.compute(username, this::reindex);
        }
    }

    private @Nullable List<String> reindex(String username, @Nullable List<String> previous) {
        List<String> keys = currentKeys.apply(username);
        keys.forEach(key -> setOwner(key, username, true));
        if (previous != null) {
            previous.stream()
                    .filter(key -> !keys.contains(key))
                    .forEach(key -> setOwner(key, username, false));
        }
        return keys.isEmpty() ? null : keys;
    }

    private void setOwner(String key, String username, boolean isOwner) {
        ownersByKey.compute(
                key,
                (unused, previous) -> {
                    Set<String> owners =
                            previous == null ? new ConcurrentSkipListSet<>() : previous;
                    if (isOwner) {
                        owners.add(username);
                    } else {
                        owners.remove(username);
                    }
                    return owners.isEmpty() ? null : owners;
                });
    }
}
