package io.patchbay.security.file;

import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.repository.SecurityRepository;

import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The stored records that did not come from the static realm file. The file may reference these
 * without declaring them.
 *
 * @param fileRecordIds the records declared by the previously loaded file
 */
record RecordsOutsideRealmFile(SecurityRepository repository, Set<RecordId> fileRecordIds)
        implements RecordView {
    @Override
    public Optional<byte[]> bytes(RecordId id) {
        return fileRecordIds.contains(id) ? Optional.empty() : repository.bytes(id);
    }

    @Override
    public void forEach(String map, String prefix, BiConsumer<RecordId, byte[]> visitor) {
        repository.forEach(
                map,
                prefix,
                (id, value) -> {
                    if (!fileRecordIds.contains(id)) {
                        visitor.accept(id, value);
                    }
                });
    }
}
