package io.patchbay.store;

import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.RecordMap;
import io.patchbay.store.file.StoredRecord;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The in-memory contents of one map. Modified only by the writer thread. */
final class RecordTable implements RecordMap {
    private final String name;
    private final ConcurrentSkipListMap<String, byte[]> contents = new ConcurrentSkipListMap<>();
    private final Set<String> corruptKeys = ConcurrentHashMap.newKeySet();
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    RecordTable(String name) {
        this.name = name;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Optional<byte[]> get(String key) {
        byte[] content = contents.get(key);
        if (content == null) {
            if (corruptKeys.contains(key)) {
                throw new CorruptRecordException(name, key);
            }
            return Optional.empty();
        }
        return Optional.of(verifiedValue(key, content));
    }

    /** Verifies the checksum on every read, to detect memory corruption. */
    private byte[] verifiedValue(String key, byte[] content) {
        var record = new StoredRecord(StoredRecord.name(name, key), content);
        if (!record.isIntact()) {
            throw new CorruptRecordException(name, key);
        }
        return record.value();
    }

    @Override
    public int size() {
        return size.get();
    }

    @Override
    public void forEach(String prefix, Visitor visitor) {
        for (var entry : contents.tailMap(prefix).entrySet()) {
            if (!entry.getKey().startsWith(prefix)) {
                return;
            }
            visitor.visit(entry.getKey(), verifiedValue(entry.getKey(), entry.getValue()));
        }
    }

    @Override
    public Optional<String> keyAfter(String key) {
        return Optional.ofNullable(contents.higherKey(key));
    }

    @Override
    public Set<String> corruptKeys() {
        return Set.copyOf(corruptKeys);
    }

    int corruptCount() {
        return corruptKeys.size();
    }

    /** Returns the approximate size of the keys and values. */
    long bytes() {
        return bytes.get();
    }

    void markCorrupt(String key) {
        corruptKeys.add(key);
    }

    /**
     * Sets the content of a record, or removes the record if the content is {@code null}. Returns
     * the previous content.
     */
    byte @Nullable [] set(String key, byte @Nullable [] content) {
        byte[] previous = content == null ? contents.remove(key) : contents.put(key, content);
        size.addAndGet((content == null ? 0 : 1) - (previous == null ? 0 : 1));
        bytes.addAndGet(sizeOf(key, content) - sizeOf(key, previous));
        corruptKeys.remove(key);
        return previous;
    }

    private static long sizeOf(String key, byte @Nullable [] content) {
        return content == null ? 0 : (long) key.length() + content.length;
    }

    void copyTo(Collection<StoredRecord> records) {
        contents.forEach(
                (key, content) ->
                        records.add(new StoredRecord(StoredRecord.name(name, key), content)));
    }
}
