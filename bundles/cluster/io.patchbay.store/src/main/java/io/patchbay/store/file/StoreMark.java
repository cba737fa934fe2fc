package io.patchbay.store.file;

import io.patchbay.support.disk.CommitMark;
import io.patchbay.support.disk.Range;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The commit mark of a store: the number of its last acknowledged commit. It is written after the
 * commit is durable, so a crash can leave it behind the database, but never ahead.
 *
 * <p>One copy is in the store's directory and moves with it. The other is beside the directory and
 * reveals that it was lost or replaced. Either suffices, because the parent may be read-only.
 */
final class StoreMark implements Closeable {
    static final long UNKNOWN = -1;

    private final CommitMark inside;
    private final CommitMark beside;

    StoreMark(Path directory) {
        inside = new CommitMark(directory.resolve("committed"));
        beside = new CommitMark(Path.of(directory.toAbsolutePath().normalize() + ".committed"));
    }

    /** Returns the highest number of the readable copies, or {@link #UNKNOWN}. */
    long read() {
        return Math.max(read(inside), read(beside));
    }

    private static long read(CommitMark copy) {
        try {
            Range committed = copy.read();
            return committed == null ? UNKNOWN : committed.end();
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    /** Writes both copies, and fails if neither can be written. */
    void write(long commit, boolean isSynced) throws IOException {
        boolean hasFailed = false;
        for (CommitMark copy : List.of(beside, inside)) {
            try {
                if (isSynced) {
                    copy.create(new Range(0, commit));
                } else {
                    copy.write(new Range(0, commit), false);
                }
            } catch (IOException e) {
                if (hasFailed) {
                    throw e;
                }
                hasFailed = true;
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (inside) {
            beside.close();
        }
    }
}
