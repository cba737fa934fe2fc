package io.patchbay.store.file;

import org.h2.store.fs.FileBase;
import org.h2.store.fs.FilePath;
import org.h2.store.fs.FilePathWrapper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * An H2 file system that simulates power loss: each sector written since the last sync may
 * independently survive or be lost.
 */
public final class LossyDisk extends FilePathWrapper {
    public static final String SCHEME = "lossy:";

    private static final int SECTOR = 512;

    private static final Map<String, FileState> FILES = new HashMap<>();
    private static volatile int writesLeft = Integer.MAX_VALUE;

    private record Write(long position, byte[] bytes) {}

    private static final class FileState {
        /** The synced content. Readers see {@link #current}. */
        private byte[] durable = new byte[0];

        private byte[] current = new byte[0];

        /** Writes since the last sync. */
        private final List<Write> pending = new ArrayList<>();
    }

    public static final class PowerLossException extends RuntimeException {
        private static final long serialVersionUID = 1;

        PowerLossException() {
            super("simulated power loss");
        }
    }

    static {
        FilePath.register(new LossyDisk());
    }

    /** Schedules a power loss after the given number of writes and syncs. */
    public static void losePowerAfter(int writes) {
        writesLeft = writes;
    }

    /** Writes the content that survives the power loss to the real file. */
    public static void recover(Path file, Random random) throws IOException {
        FileState state = FILES.get(file.toString());
        if (state != null) {
            byte[] surviving = state.durable;
            for (Write write : state.pending) {
                for (int i = 0; i < write.bytes().length; i += SECTOR) {
                    if (random.nextInt(3) > 0) {
                        int length = Math.min(SECTOR, write.bytes().length - i);
                        surviving = put(surviving, write.position() + i, write.bytes(), i, length);
                    }
                }
            }
            Files.write(file, surviving);
        }
        reset();
    }

    /** Writes the current content of all existing files to the real files. */
    public static void flushAll() throws IOException {
        for (var file : FILES.entrySet()) {
            if (Files.exists(Path.of(file.getKey()))) {
                Files.write(Path.of(file.getKey()), file.getValue().current);
            }
        }
    }

    public static void reset() {
        FILES.clear();
        writesLeft = Integer.MAX_VALUE;
    }

    private static byte[] put(byte[] file, long position, byte[] bytes, int offset, int length) {
        int end = (int) position + length;
        byte[] result = Arrays.copyOf(file, Math.max(file.length, end));
        System.arraycopy(bytes, offset, result, (int) position, length);
        return result;
    }

    @Override
    public String getScheme() {
        return "lossy";
    }

    @Override
    public FileChannel open(String mode) throws IOException {
        String name = getBase().toString();
        Path file = Path.of(name);
        boolean exists = Files.exists(file);
        FileState state = FILES.get(name);
        if (state == null || !exists) {
            state = new FileState();
            state.durable = exists ? Files.readAllBytes(file) : new byte[0];
            state.current = state.durable;
            FILES.put(name, state);
        }
        return new LossyChannel(getBase().open(mode), state);
    }

    private static final class LossyChannel extends FileBase {
        /**
         * Used only for locking. The content is held in memory, so that the simulation decides what
         * survives.
         */
        private final FileChannel file;

        private final FileState state;

        LossyChannel(FileChannel file, FileState state) {
            this.file = file;
            this.state = state;
        }

        @Override
        public int read(ByteBuffer bytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int read(ByteBuffer bytes, long position) {
            if (position >= state.current.length) {
                return -1;
            }
            int length = (int) Math.min(bytes.remaining(), state.current.length - position);
            bytes.put(state.current, (int) position, length);
            return length;
        }

        @Override
        public int write(ByteBuffer bytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int write(ByteBuffer bytes, long position) {
            byte[] written = new byte[bytes.remaining()];
            bytes.get(written);
            state.pending.add(new Write(position, written));
            if (writesLeft-- <= 0) {
                throw new PowerLossException();
            }
            state.current = put(state.current, position, written, 0, written.length);
            return written.length;
        }

        @Override
        public void force(boolean metaData) {
            if (writesLeft-- <= 0) {
                throw new PowerLossException();
            }
            state.durable = state.current;
            state.pending.clear();
        }

        @Override
        public FileChannel truncate(long size) {
            state.current =
                    Arrays.copyOf(state.current, (int) Math.min(size, state.current.length));
            // Truncated data may or may not survive; callers that depend on it must sync first.
            state.durable =
                    Arrays.copyOf(state.durable, (int) Math.min(size, state.durable.length));
            return this;
        }

        @Override
        public long position() {
            throw new UnsupportedOperationException();
        }

        @Override
        public FileChannel position(long position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long size() {
            return state.current.length;
        }

        @Override
        public FileLock tryLock(long position, long size, boolean shared) {
            try {
                return file.tryLock(position, size, shared);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        protected void implCloseChannel() throws IOException {
            file.close();
        }
    }
}
