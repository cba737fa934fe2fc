package io.patchbay.store.replication.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells from the committed metadata whether a change has reached this node. Unlike a {@link
 * Replica}, it can be used by any thread.
 */
public record RecordReceipts(ReplicaStorage storage) {
    private static final String RESTORE_MAP = "replication.restore";
    private static final String RESTORE_KEY = "last";

    /** Bounds the work for an untrusted version. */
    private static final int MAX_DOTS = 4;

    /** See {@link Store#version}. */
    public String version(String map, String key) {
        return new WriteBatch(storage)
                .entry(new RecordKey(map, key)).versions().stream()
                        .sorted(RecordVersion.BY_TIMESTAMP.reversed())
                        .limit(MAX_DOTS)
                        .map(version -> version.dot().toString())
                        .collect(Collectors.joining(","));
    }

    /** See {@link Store#isSettled}. */
    public boolean isSettled(String map, String key) {
        CausalContext context = VersionedRecordStore.readContext(storage);
        RecordVersions entry = new WriteBatch(storage).entry(new RecordKey(map, key));
        return context.covers(entry.extraContext())
                && entry.versions().stream().allMatch(version -> context.covers(version.dot()));
    }

    /** See {@link Store#lastRestoreId}. */
    public Optional<String> lastRestoreId() {
        byte[] id = storage.read(RESTORE_MAP, RESTORE_KEY);
        return Optional.of(id == null ? "" : new String(id, UTF_8))
                .filter(unused -> isSettled(RESTORE_MAP, RESTORE_KEY));
    }

    /** Returns the change that tells other nodes of a restore. */
    public static Change restoreMarker(String id) {
        return Change.put(RESTORE_MAP, RESTORE_KEY, id.getBytes(UTF_8));
    }

    /** See {@link Store#hasReceived}. */
    public boolean hasReceived(String map, String key, String version) {
        return Stream.of(version.split(",", MAX_DOTS))
                .allMatch(dot -> hasReceivedDot(map, key, dot));
    }

    private boolean hasReceivedDot(String map, String key, String version) {
        VersionDot dot;
        try {
            int end = version.lastIndexOf('.');
            dot =
                    new VersionDot(
                            VersionedRecordStore.parseActor(version.substring(0, end)),
                            Long.parseLong(version.substring(end + 1)));
        } catch (IndexOutOfBoundsException | NumberFormatException e) {
            return true; // no node has issued it
        }
        var reader = new WriteBatch(storage);
        // The context is committed after the records that it covers, so it must be read first.
        CausalContext context = VersionedRecordStore.readContext(storage);
        RecordVersions entry = reader.entry(new RecordKey(map, key));
        boolean isSeen = context.covers(dot) || entry.extraContext().covers(dot);
        boolean isComplete = entry.isDeleted() || context.covers(entry.extraContext());
        return (isSeen && isComplete)
                || new ReplicaMembership(storage, reader).isExpelled(dot.actor());
    }
}
