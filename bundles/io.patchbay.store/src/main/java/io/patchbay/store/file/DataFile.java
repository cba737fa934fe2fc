package io.patchbay.store.file;

import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A data file: one MVStore map of records by full name, and one with the {@link CommitRecord}. Not
 * thread-safe.
 */
final class DataFile implements AutoCloseable {
    /** Small pages limit write amplification, because every commit rewrites several of them. */
    private static final int PAGE_BYTES = 4096;

    private static final int CACHE_MEGABYTES = 4;

    /**
     * Delays the reuse of freed space: after a power loss, MVStore locates the newest commit
     * through older ones.
     */
    private static final int RETENTION_MILLIS = 5_000;

    /** The size of a commit when a new file is filled. MVStore copies it to a write buffer. */
    private static final int FILL_BATCH_BYTES = 1 << 20;

    private static final String RECORDS_MAP = "records";
    private static final String COMMIT_MAP = "seal";
    private static final String COMMIT_KEY = "seal";

    private final String name;
    private final IoStats ioStats;
    private final MVStore store;
    private final MVMap<String, byte[]> records;
    private final MVMap<String, byte[]> commitMap;
    private CommitRecord commitRecord;
    private long liveBytes;

    private DataFile(String name, @Nullable CommitRecord initial, IoStats ioStats) {
        this.name = name;
        this.ioStats = ioStats;
        this.store =
                new MVStore.Builder()
                        .fileName(CountingFilePath.track(name, ioStats))
                        .autoCommitDisabled()
                        .autoCommitBufferSize(0) // or large commits are split
                        .pageSplitSize(PAGE_BYTES)
                        .cacheSize(CACHE_MEGABYTES)
                        .open();
        try {
            store.setVersionsToKeep(0);
            store.setRetentionTime(RETENTION_MILLIS);
            if (initial == null && !(store.hasMap(RECORDS_MAP) && store.hasMap(COMMIT_MAP))) {
                throw new IllegalStateException(
                        "the data file is corrupt: it lacks the records or the last commit");
            }
            this.records = openMap(RECORDS_MAP);
            this.commitMap = openMap(COMMIT_MAP);
            this.commitRecord = initial == null ? readCommitRecord() : initial;
        } catch (RuntimeException | Error e) {
            store.closeImmediately();
            CountingFilePath.untrack(name);
            throw e;
        }
    }

    /**
     * Creates an empty file, which is durable after its first commit.
     *
     * @param previous the commit record whose incarnation and sequence the file continues
     * @throws IOException if the file cannot be written
     */
    static DataFile create(String file, CommitRecord previous, IoStats ioStats) throws IOException {
        try {
            return new DataFile(file, previous, ioStats);
        } catch (RuntimeException e) {
            throw diskFailure(file, e);
        }
    }

    /**
     * Opens a file without modifying it.
     *
     * @throws CorruptStoreException if the file is missing or corrupt
     * @throws IOException if it is locked or not accessible
     */
    static DataFile open(StoreDirectory directory, long number) throws IOException {
        Path path = directory.file(number);
        if (!Files.exists(path)) {
            throw new CorruptStoreException(
                    directory.path(), List.of(path.getFileName() + " is missing"));
        }
        if (!Files.isReadable(path) || !Files.isWritable(path)) {
            throw new IOException(path + " must be readable and writable");
        }
        try {
            // MVStore would initialize an empty file as a new store.
            if (Files.size(path) == 0) {
                throw new IllegalStateException("the file is empty");
            }
            return new DataFile(directory.mvStoreName(number), null, new IoStats());
        } catch (RuntimeException | OutOfMemoryError e) {
            // A corrupt length field can cause an arbitrarily large allocation.
            if (e instanceof MVStoreException failure
                    && failure.getErrorCode() == DataUtils.ERROR_FILE_LOCKED) {
                throw new IOException(path + " is in use by another process", e);
            }
            String problem = path.getFileName() + " cannot be read: " + e.getMessage();
            var corrupt = new CorruptStoreException(directory.path(), List.of(problem));
            corrupt.initCause(e);
            throw corrupt;
        }
    }

    private MVMap<String, byte[]> openMap(String map) {
        var builder = new MVMap.Builder<String, byte[]>();
        builder.setKeyType(LengthCheckedDataType.NAME);
        builder.setValueType(LengthCheckedDataType.CONTENT);
        return store.openMap(map, builder);
    }

    private CommitRecord readCommitRecord() {
        byte[] bytes = commitMap.get(COMMIT_KEY);
        return CommitRecord.parse(bytes == null ? new byte[0] : bytes)
                .orElseThrow(() -> new IllegalStateException("the commit record is corrupt"));
    }

    CommitRecord commitRecord() {
        return commitRecord;
    }

    IoStats ioStats() {
        return ioStats;
    }

    /** Returns the approximate size of the records, without file overhead. */
    long liveBytes() {
        return liveBytes;
    }

    long fileBytes() {
        return store.getFileStore().size();
    }

    /**
     * Reads every readable record, including corrupt ones.
     *
     * @param filter selects the records to return
     * @return the records and any structural problems, including a mismatch with the commit record
     */
    ScanResult read(Predicate<StoredRecord> filter) {
        var found = new ArrayList<StoredRecord>();
        RecordDigest[] digest = {RecordDigest.EMPTY};
        liveBytes = 0;
        var walker =
                new MvStoreTreeWalker(
                        record -> {
                            liveBytes += record.estimatedBytes();
                            digest[0] = digest[0].with(record.content());
                            if (filter.test(record)) {
                                found.add(record);
                            }
                        });
        walker.walk(records.getRootPage());
        RecordDigest actual = digest[0];
        var problems = new ArrayList<>(walker.problems());
        RecordDigest expected = commitRecord.digest();
        if (actual.count() != expected.count()) {
            problems.add(
                    "found %d records, but expected %d"
                            .formatted(actual.count(), expected.count()));
        } else if (actual.sum() != expected.sum()) {
            problems.add("the record digest does not match the last commit");
        }
        return new ScanResult(commitRecord, found, problems);
    }

    /**
     * Commits the changes atomically and durably.
     *
     * @param changes the contents by full name; {@code null} removes a record
     * @throws IOException if writing fails, after which this file must not be used
     */
    void commit(Map<String, byte @Nullable []> changes) throws IOException {
        commit(changes, commitRecord.incarnation());
    }

    /** Commits the changes under the given incarnation. */
    void commit(Map<String, byte @Nullable []> changes, long incarnation) throws IOException {
        try {
            RecordDigest digest = commitRecord.digest();
            for (var change : changes.entrySet()) {
                digest = apply(change.getKey(), change.getValue(), digest);
            }
            long sequence = commitRecord.sequence() + 1;
            commitRecord = new CommitRecord(commitRecord.format(), incarnation, sequence, digest);
            commitMap.put(COMMIT_KEY, commitRecord.bytes());
            store.commit();
            store.sync();
        } catch (RuntimeException e) {
            throw diskFailure(name, e);
        }
    }

    /** Wraps an MVStore exception, reporting the root cause instead of MVStore internals. */
    private static IOException diskFailure(String file, RuntimeException failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return new IOException(file + " cannot be written: " + cause.getMessage(), failure);
    }

    /** Returns a view of the records that reads them from the file on demand. */
    Iterable<StoredRecord> records() {
        return () ->
                records.entrySet().stream()
                        .map(entry -> new StoredRecord(entry.getKey(), entry.getValue()))
                        .iterator();
    }

    /** Commits the records in batches. */
    void fill(Iterable<StoredRecord> added) throws IOException {
        var batch = new LinkedHashMap<String, byte @Nullable []>();
        long batchBytes = 0;
        try {
            for (StoredRecord record : added) {
                batch.put(record.name(), record.content());
                batchBytes += record.estimatedBytes();
                if (batchBytes >= FILL_BATCH_BYTES) {
                    commit(batch);
                    batch.clear();
                    batchBytes = 0;
                }
            }
        } catch (MVStoreException unreadableSource) {
            throw diskFailure(name, unreadableSource);
        }
        commit(batch);
    }

    private RecordDigest apply(String record, byte @Nullable [] content, RecordDigest digest) {
        byte[] previous = content == null ? records.remove(record) : records.put(record, content);
        RecordDigest result = digest;
        if (previous != null) {
            liveBytes -= new StoredRecord(record, previous).estimatedBytes();
            result = result.without(previous);
        }
        if (content != null) {
            liveBytes += new StoredRecord(record, content).estimatedBytes();
            result = result.with(content);
        }
        return result;
    }

    /** Closes the file cleanly. */
    @Override
    public void close() {
        try {
            store.close(0);
        } finally {
            CountingFilePath.untrack(name);
        }
    }

    /** Closes the file without writing anything. */
    void closeImmediately() {
        store.closeImmediately();
        CountingFilePath.untrack(name);
    }
}
