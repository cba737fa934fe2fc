package io.patchbay.store.file;

import io.patchbay.store.file.ManifestFile.Position;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/**
 * Reads a data file after a crash. A power loss can leave a torn commit, so unacknowledged commits
 * are rolled back if that makes the store intact.
 */
final class CrashRecovery {
    /**
     * At most one commit is in flight, but older versions split large commits into several chunks.
     */
    private static final int MAX_ROLLBACKS = 32;

    private CrashRecovery() {}

    /**
     * Recovers the records without modifying the data file.
     *
     * @return all records, some of which may be corrupt
     * @throws CorruptStoreException if the corruption goes beyond individual values
     */
    static ScanResult read(StoreDirectory directory, Position position) throws IOException {
        ScanResult scan;
        try {
            scan = ScanResult.scan(directory, position);
        } catch (CorruptStoreException unreadable) {
            return rollBack(directory, position).orElseThrow(() -> unreadable);
        }
        if (scan.isIntact()) {
            return scan;
        }
        ScanResult result = rollBack(directory, position).orElse(scan);
        if (!result.problems().isEmpty()) {
            throw new CorruptStoreException(directory.path(), result.problems());
        }
        return result;
    }

    /**
     * Rolls back a copy of the file until it is intact. Returns empty if that fails or would lose
     * an acknowledged commit.
     */
    private static Optional<ScanResult> rollBack(StoreDirectory directory, Position position)
            throws IOException {
        Path original = directory.file(position.fileNumber());
        if (!Files.exists(original)) {
            return Optional.empty();
        }
        var copyPosition = new Position(position.fileNumber() + 2, position.sequence(), false);
        Path copy = directory.file(copyPosition.fileNumber());
        try {
            Files.copy(original, copy, StandardCopyOption.REPLACE_EXISTING);
            // Try the newest commit first, then go back one commit per iteration.
            for (int attempt = 0;
                    attempt < MAX_ROLLBACKS && MvStoreChunks.rollBackTo(Math.min(attempt, 1), copy);
                    attempt++) {
                Optional<ScanResult> scan = tryScan(directory.withoutScheme(), copyPosition);
                if (scan.isPresent() && scan.get().isBehind(position)) {
                    return Optional.empty();
                }
                if (scan.isPresent() && scan.get().isIntact()) {
                    return scan;
                }
            }
            return Optional.empty();
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    private static Optional<ScanResult> tryScan(StoreDirectory directory, Position position)
            throws IOException {
        try {
            return Optional.of(ScanResult.scan(directory, position));
        } catch (CorruptStoreException unreadable) {
            return Optional.empty();
        }
    }
}
