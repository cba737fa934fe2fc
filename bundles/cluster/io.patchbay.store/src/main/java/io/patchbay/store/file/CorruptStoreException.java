package io.patchbay.store.file;

import java.nio.file.Path;

/**
 * Signals that the store is corrupt or has lost commits. The message names the problem and the
 * recovery options.
 */
public final class CorruptStoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The problem without the recovery options. */
    final String problem;

    CorruptStoreException(Path directory, String problem) {
        super(
                """
                the store in %1$s is corrupt: %2$s
                A cluster node repairs itself when it reaches another node. Otherwise, stop the router.
                To accept the loss, which may undo revocations:  bin/patchbay store salvage %1$s
                To restore a backup:  bin/patchbay store restore %1$s BACKUP"""
                        .formatted(directory, problem));
        this.problem = problem;
    }
}
