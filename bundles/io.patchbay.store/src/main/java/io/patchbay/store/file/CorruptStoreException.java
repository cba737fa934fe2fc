package io.patchbay.store.file;

import java.nio.file.Path;
import java.util.List;

/**
 * Signals that the store is corrupt and cannot be opened. The message lists the problems and the
 * recovery options.
 */
public final class CorruptStoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient List<String> problems;

    CorruptStoreException(Path directory, List<String> problems) {
        super(formatMessage(directory, problems));
        this.problems = problems;
    }

    /** Returns one description per problem. */
    public List<String> problems() {
        return problems;
    }

    private static String formatMessage(Path directory, List<String> problems) {
        return """
        the store in %1$s is corrupt; it was not opened or modified:
          - %2$s
        To recover the readable records:  bin/patchbay store salvage %1$s
        To restore a backup:  bin/patchbay store restore %1$s BACKUP"""
                .formatted(directory, String.join("\n  - ", problems));
    }
}
