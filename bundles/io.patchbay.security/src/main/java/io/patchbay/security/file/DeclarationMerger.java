package io.patchbay.security.file;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.store.Change;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Applies an edited realm, user or group declaration by a three-way merge with the declaration that
 * was last applied, its base. Fields that were not edited keep their stored value, so that editing
 * a user's metadata does not enable a user that an operator has disabled.
 */
record DeclarationMerger(SecurityRepository repository) {
    private static final Logger LOG = LoggerFactory.getLogger(DeclarationMerger.class);
    private static final String BASES = "files.realms.applied";
    private static final String GROUPS = "groups";
    private static final Set<String> MERGED_MAPS =
            Set.of(RecordId.REALMS, RecordId.USERS, RecordId.GROUPS);

    private static RecordId baseId(RecordId id) {
        return new RecordId(BASES, id.fileKey());
    }

    boolean hasBase(RecordId id) {
        return repository.bytes(baseId(id)).isPresent();
    }

    /** Returns the changes that make a declaration the base of later merges. */
    List<Change> putBase(RecordId id, byte[] declaration) {
        return MERGED_MAPS.contains(id.map()) ? List.of(baseId(id).put(declaration)) : List.of();
    }

    List<Change> removeBase(RecordId id) {
        return hasBase(id) ? List.of(baseId(id).remove()) : List.of();
    }

    /**
     * Returns the record to store.
     *
     * @param desired the record that replaces the stored one if there is nothing to merge
     */
    byte[] merge(RecordId id, byte[] declaration, byte[] desired) {
        Optional<byte[]> base = repository.bytes(baseId(id));
        Optional<byte[]> stored = repository.bytes(id);
        if (base.isEmpty() || stored.isEmpty()) {
            if (base.isPresent() || stored.isPresent()) {
                LOG.warn(
                        "The realm file {} {}",
                        stored.isEmpty() ? "restores the deleted record" : "replaces the record",
                        id);
            }
            return desired;
        }
        try {
            Map<String, Object> merged =
                    merge(
                            id,
                            json(base.get()),
                            json(declaration),
                            json(stored.get()),
                            json(desired));
            validate(id, ConfigReader.of(merged));
            return RecordJsonCodec.write(merged);
        } catch (ConfigException e) {
            LOG.warn("The realm file replaces the record {}, which cannot be merged", id);
            return desired;
        }
    }

    private static Map<String, Object> json(byte[] value) {
        return ConfigReader.of("", RecordJsonCodec.read("record", value)).asMap();
    }

    private static void validate(RecordId id, ConfigReader merged) {
        switch (id.map()) {
            case RecordId.REALMS -> RealmRecord.read(merged);
            case RecordId.USERS -> UserRecord.readStored(merged);
            default -> GroupRecord.read(merged);
        }
    }

    private static Map<String, Object> merge(
            RecordId id,
            Map<String, Object> base,
            Map<String, Object> declared,
            Map<String, Object> stored,
            Map<String, Object> desired) {
        var edited = new HashSet<>(base.keySet());
        edited.addAll(declared.keySet());
        edited.removeIf(field -> Objects.equals(base.get(field), declared.get(field)));
        if (id.map().equals(RecordId.USERS)) {
            edited.addAll(UserRecord.dependentFields(edited));
        }
        var merged = new HashMap<>(stored);
        edited.forEach(field -> merged.compute(field, (key, value) -> desired.get(field)));
        if (edited.contains(GROUPS)) {
            var groups = new ArrayList<Object>(groups(stored));
            groups.removeIf(
                    name -> groups(base).contains(name) && !groups(declared).contains(name));
            groups(declared).stream()
                    .filter(name -> !groups(base).contains(name) && !groups(stored).contains(name))
                    .forEach(groups::add);
            if (!new HashSet<>(groups).equals(new HashSet<>(groups(desired)))) {
                merged.put(GROUPS, groups);
            }
        }
        return merged;
    }

    private static List<?> groups(Map<String, Object> record) {
        return record.get(GROUPS) instanceof List<?> names ? names : List.of();
    }
}
