package io.patchbay.security.record;

import static java.util.stream.Collectors.toSet;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.store.Change;
import io.patchbay.api.store.CorruptRecordException;
import io.patchbay.api.store.Store;
import io.patchbay.api.store.WriteOrigin;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/** The store-backed security records. Thread-safe and non-blocking. */
public record SecurityRepository(Store store) implements RecordView {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityRepository.class);

    public ListenerRegistration listen(Store.ChangeListener listener) {
        return store.listen(listener);
    }

    /** Commits the changes atomically. The stage completes once they are durable and in effect. */
    public CompletionStage<Void> commit(List<Change> changes) {
        return store.commit(changes);
    }

    /** See {@link Store#commit(List, WriteOrigin)}. */
    public CompletionStage<Void> commit(List<Change> changes, WriteOrigin origin) {
        return store.commit(changes, origin);
    }

    @Override
    public Optional<byte[]> bytes(RecordId id) {
        try {
            return store.map(id.map()).get(id.key());
        } catch (CorruptRecordException e) {
            LOG.error("Ignoring corrupt security record: {}", e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public void forEach(String map, String prefix, BiConsumer<RecordId, byte[]> visitor) {
        store.map(map)
                .forEach(prefix, (key, value) -> visitor.accept(new RecordId(map, key), value));
    }

    /** Returns the IDs of a map's corrupt records. */
    public Set<RecordId> corruptIds(String map) {
        return store.map(map).corruptKeys().stream()
                .map(key -> new RecordId(map, key))
                .collect(toSet());
    }

    /** Returns the changes that delete a realm and its contents. */
    public List<Change> realmDeletionChanges(Uri realm) {
        var changes = new ArrayList<Change>();
        for (String map : RecordId.REALM_CONTENT_MAPS) {
            forEach(map, RecordId.prefix(realm), (id, value) -> changes.add(id.remove()));
            corruptIds(map).stream()
                    .filter(id -> id.realm().equals(realm))
                    .forEach(id -> changes.add(id.remove()));
        }
        changes.add(RecordId.realm(realm).remove());
        return changes;
    }

    /** Returns the IDs of the records loaded from the static realm file. */
    public Set<RecordId> fileRecordIds() {
        var ids = new HashSet<RecordId>();
        store.map(RecordId.FILE_MARKERS)
                .forEach("", (key, value) -> ids.add(RecordId.ofFileKey(key)));
        return ids;
    }
}
