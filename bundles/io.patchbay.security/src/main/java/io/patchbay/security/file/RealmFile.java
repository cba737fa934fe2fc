package io.patchbay.security.file;

import io.patchbay.security.record.InvalidRecordException;
import io.patchbay.security.record.JsonCursor;
import io.patchbay.security.record.JsonTree;
import io.patchbay.security.record.RealmReader;
import io.patchbay.security.record.RealmTree;
import io.patchbay.security.record.RecordLookup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.List;

/**
 * A reader for the static realm file, a JSON array of realms with their users, groups, sources and
 * grants.
 */
record RealmFile(Path file) {
    private static final Logger LOG = LoggerFactory.getLogger(RealmFile.class);

    /**
     * @param lookup the existing records that the file may reference
     */
    List<RealmTree> read(RecordLookup lookup) throws InvalidRecordException {
        var root = JsonCursor.root(file.toString(), JsonTree.read(file));
        return new RealmReader(lookup, this::warnUnknownField)
                .read(root.items("an array of realms"));
    }

    private void warnUnknownField(JsonCursor field) {
        LOG.warn("{}: ignoring unknown field {}", file, field.pointer());
    }
}
