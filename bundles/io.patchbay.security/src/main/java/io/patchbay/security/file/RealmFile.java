package io.patchbay.security.file;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.definition.RealmDefinition;
import io.patchbay.security.definition.RealmReader;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.RecordView;

import java.nio.file.Path;
import java.util.List;

/**
 * A reader for the static realm file, a JSON array of realms with their users, groups, sources and
 * grants.
 */
record RealmFile(Path file) {

    /**
     * @param lookup the existing records that the file may reference
     */
    List<RealmDefinition> read(RecordView lookup) {
        var root = ConfigReader.of(file.toString(), RecordJsonCodec.read(file));
        return new RealmReader(lookup).read(root.items("an array of realms"));
    }
}
