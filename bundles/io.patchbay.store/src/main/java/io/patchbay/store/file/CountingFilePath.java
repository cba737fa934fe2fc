package io.patchbay.store.file;

import org.h2.store.fs.FileBase;
import org.h2.store.fs.FilePath;
import org.h2.store.fs.FilePathWrapper;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An H2 file system wrapper that counts writes and syncs, the only way to measure MVStore's I/O.
 */
public final class CountingFilePath extends FilePathWrapper {
    private static final String SCHEME = "counted";
    private static final Map<String, IoStats> STATS_BY_FILE = new ConcurrentHashMap<>();

    static {
        FilePath.register(new CountingFilePath());
    }

    /** Associates a file with its counters and returns the file name to pass to MVStore. */
    static String track(String file, IoStats ioStats) {
        STATS_BY_FILE.put(file, ioStats);
        return SCHEME + ":" + file;
    }

    static void untrack(String file) {
        STATS_BY_FILE.remove(file);
    }

    @Override
    public String getScheme() {
        return SCHEME;
    }

    @Override
    public FileChannel open(String mode) throws IOException {
        var ioStats = STATS_BY_FILE.getOrDefault(getBase().toString(), new IoStats());
        return new CountingChannel(getBase().open(mode), ioStats);
    }

    private static final class CountingChannel extends FileBase {
        private final FileChannel file;
        private final IoStats ioStats;

        CountingChannel(FileChannel file, IoStats ioStats) {
            this.file = file;
            this.ioStats = ioStats;
        }

        @Override
        public int read(ByteBuffer bytes) throws IOException {
            return file.read(bytes);
        }

        @Override
        public int read(ByteBuffer bytes, long position) throws IOException {
            return file.read(bytes, position);
        }

        @Override
        public int write(ByteBuffer bytes) throws IOException {
            return count(file.write(bytes));
        }

        @Override
        public int write(ByteBuffer bytes, long position) throws IOException {
            return count(file.write(bytes, position));
        }

        private int count(int written) {
            ioStats.writes.increment();
            ioStats.bytes.add(written);
            return written;
        }

        @Override
        public void force(boolean metaData) throws IOException {
            long start = System.nanoTime();
            file.force(metaData);
            ioStats.syncNanos.add(System.nanoTime() - start);
            ioStats.syncs.increment();
        }

        @Override
        public long position() throws IOException {
            return file.position();
        }

        @Override
        public FileChannel position(long position) throws IOException {
            file.position(position);
            return this;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public FileChannel truncate(long size) throws IOException {
            file.truncate(size);
            return this;
        }

        @Override
        public @Nullable FileLock tryLock(long position, long size, boolean shared)
                throws IOException {
            return file.tryLock(position, size, shared);
        }

        @Override
        protected void implCloseChannel() throws IOException {
            file.close();
        }
    }
}
