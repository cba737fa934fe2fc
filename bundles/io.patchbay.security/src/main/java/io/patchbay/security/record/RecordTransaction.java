package io.patchbay.security.record;

import io.patchbay.api.store.Change;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** A view of the records with uncommitted changes overlaid. Not thread-safe. */
public final class RecordTransaction implements RecordView {
    private final RecordView base;
    private final Map<RecordId, Optional<byte[]>> overlay = new HashMap<>();
    private final List<Change> changes = new ArrayList<>();

    public RecordTransaction(RecordView base) {
        this.base = base;
    }

    public void put(RecordId id, byte[] value) {
        apply(id.put(value));
    }

    public void put(RecordId id, Map<String, Object> json) {
        put(id, RecordJsonCodec.write(json));
    }

    public void remove(RecordId id) {
        apply(id.remove());
    }

    /** Removes those of the given records that satisfy the condition. */
    public <R> void removeIf(Map<RecordId, R> records, Predicate<R> condition) {
        for (var entry : records.entrySet()) {
            if (condition.test(entry.getValue())) {
                remove(entry.getKey());
            }
        }
    }

    public void apply(Change change) {
        overlay.put(RecordId.of(change), Optional.ofNullable(change.value()));
        changes.add(change);
    }

    /** Returns the changes in the order in which they were made. */
    public List<Change> changes() {
        return changes;
    }

    @Override
    public Optional<byte[]> bytes(RecordId id) {
        Optional<byte[]> value = overlay.get(id);
        return value == null ? base.bytes(id) : value;
    }

    @Override
    public void forEach(String map, String prefix, BiConsumer<RecordId, byte[]> visitor) {
        base.forEach(
                map,
                prefix,
                (id, value) -> {
                    if (!overlay.containsKey(id)) {
                        visitor.accept(id, value);
                    }
                });
        overlay.forEach(
                (id, value) -> {
                    if (id.map().equals(map) && id.key().startsWith(prefix)) {
                        value.ifPresent(bytes -> visitor.accept(id, bytes));
                    }
                });
    }
}
