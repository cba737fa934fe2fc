package io.patchbay.store;

import io.patchbay.spi.store.Change;
import io.patchbay.store.file.StoredRecord;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** A validated set of changes that is queued for an atomic write. */
final class PendingCommit implements StoreTask {
    private static final Pattern MAP_NAME_PATTERN = Pattern.compile("[a-z][a-z0-9._-]{0,63}");
    private static final int MAX_KEY_LENGTH = 1024;

    /** Estimated object overhead per change and per commit. */
    private static final int OVERHEAD_BYTES = 200;

    private final List<Change> changes;
    private final Map<String, byte @Nullable []> contents = new LinkedHashMap<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final long startNanos = System.nanoTime();
    private final boolean isRetainedOnFailure;
    private long bytes;

    /**
     * @param isRetainedOnFailure whether to apply the changes in memory if the disk fails
     * @throws IllegalArgumentException if a map name, key or value is invalid
     */
    PendingCommit(List<Change> changes, int valueLimit, boolean isRetainedOnFailure) {
        this.isRetainedOnFailure = isRetainedOnFailure;
        this.changes = List.copyOf(changes);
        for (Change change : this.changes) {
            add(change, valueLimit);
        }
    }

    private void add(Change change, int valueLimit) {
        check(change, valueLimit);
        String key = change.key();
        byte[] value = change.value();
        byte[] content = value == null ? null : StoredRecord.of(change.map(), key, value).content();
        contents.put(StoredRecord.name(change.map(), key), content);
        bytes += key.length() + (content == null ? 0 : content.length);
    }

    /**
     * @throws IllegalArgumentException if the map name, key or value is invalid
     */
    static void check(Change change, int valueLimit) {
        checkMapName(change.map());
        String key = change.key();
        if (key.isEmpty() || key.length() > MAX_KEY_LENGTH) {
            throw new IllegalArgumentException(
                    "invalid key of %d characters; the length must be 1 to %d"
                            .formatted(key.length(), MAX_KEY_LENGTH));
        }
        byte[] value = change.value();
        if (value != null && value.length > valueLimit) {
            throw new IllegalArgumentException(
                    "value of %d bytes for key %s is too large; value.limit is %d"
                            .formatted(value.length, key, valueLimit));
        }
    }

    /** Returns whether a map name is valid. Corrupt records may have invalid map names. */
    static boolean isValidMapName(String name) {
        return MAP_NAME_PATTERN.matcher(name).matches();
    }

    static void checkMapName(String name) {
        if (!isValidMapName(name)) {
            throw new IllegalArgumentException(
                    "invalid map name %s; it must match %s".formatted(name, MAP_NAME_PATTERN));
        }
    }

    boolean isRetainedOnFailure() {
        return isRetainedOnFailure;
    }

    List<Change> changes() {
        return changes;
    }

    /** Returns the record contents by full name; {@code null} denotes a removal. */
    Map<String, byte @Nullable []> contents() {
        return contents;
    }

    @Override
    public CompletableFuture<Void> done() {
        return done;
    }

    /** Returns the total size of the changed keys and values. */
    long bytes() {
        return bytes;
    }

    /** Estimates the memory that this commit occupies while queued. */
    long estimatedHeapBytes() {
        return bytes + OVERHEAD_BYTES * (1L + changes.size());
    }

    long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }
}
