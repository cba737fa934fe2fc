package io.patchbay.security.file;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.definition.RealmDefinition;
import io.patchbay.security.definition.RealmReader;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.RecordView;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.spec.SecretReferences;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A reader for the static realm file, a JSON array of realms with their users, groups, sources and
 * grants.
 */
final class RealmFile {
    private final List<ConfigReader> realms;

    RealmFile(Path file) throws IOException {
        Object json = RecordJsonCodec.read(file.toString(), Files.readAllBytes(file));
        realms = ConfigReader.of(file.toString(), json).items("an array of realms");
    }

    /**
     * @param lookup the existing records that the file may reference
     */
    List<RealmDefinition> read(RecordView lookup) {
        return new RealmReader(lookup).read(realms);
    }

    /** Identifies the content. It omits the secrets, which a fast hash would expose to guessing. */
    byte[] digest() {
        List<?> redacted = realms.stream().map(it -> SecretReferences.redact(it.asMap())).toList();
        return Hashes.sha256(RecordJsonCodec.write(redacted));
    }
}
