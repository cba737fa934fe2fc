package io.patchbay.store.file;

import java.nio.file.Path;

/**
 * Signals that the store is corrupt and cannot be opened. The message names the problem and the
 * recovery options.
 */
public final class CorruptStoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    CorruptStoreException(Path directory, String problem) {
        super(
                """
                the store in %1$s is corrupt and was not opened: %2$s
                To recover the readable records:  bin/patchbay store salvage %1$s
                To restore a backup:  bin/patchbay store restore %1$s BACKUP"""
                        .formatted(directory, problem));
    }
}
