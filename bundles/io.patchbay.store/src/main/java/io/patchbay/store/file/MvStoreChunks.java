package io.patchbay.store.file;

import static java.lang.Long.toHexString;

import org.h2.mvstore.DataUtils;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Scans and edits the chunk headers of an MVStore file, which has one chunk per commit. */
final class MvStoreChunks {
    private static final int BLOCK_BYTES = 4096;
    private static final int HEADER_LIMIT = 1024;
    private static final Pattern CHUNK_HEADER =
            Pattern.compile("chunk:([0-9a-f]{1,8}),[^\n]*,version:([0-9a-f]{1,15})[,\n]");

    private static final Pattern FILE_HEADER = Pattern.compile("(H:[^\n]*),fletcher:");

    private MvStoreChunks() {}

    private record Chunk(long block, String id, long version) {}

    /**
     * Makes a commit the latest one, even if MVStore would not find or select it. Points the file
     * header at its chunk and erases the headers of newer chunks.
     *
     * @param age 0 for the newest commit, 1 for the one before, and so on
     * @return whether such a commit exists
     */
    static boolean rollBackTo(int age, Path file) throws IOException {
        try (var channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            List<Chunk> chunks = scanChunks(channel);
            long[] versions =
                    chunks.stream().mapToLong(Chunk::version).distinct().sorted().toArray();
            if (age >= versions.length) {
                return false;
            }
            long targetVersion = versions[versions.length - 1 - age];
            for (Chunk chunk : chunks) {
                if (chunk.version() > targetVersion) {
                    channel.write(ByteBuffer.allocate(HEADER_LIMIT), chunk.block() * BLOCK_BYTES);
                } else if (chunk.version() == targetVersion) {
                    pointHeaderAt(chunk, channel);
                }
            }
            channel.force(true);
            return true;
        }
    }

    private static List<Chunk> scanChunks(FileChannel channel) throws IOException {
        var found = new ArrayList<Chunk>();
        for (long block = 2; block * BLOCK_BYTES < channel.size(); block++) {
            var match = CHUNK_HEADER.matcher(readHeader(channel, block));
            if (match.lookingAt()) {
                long version = Long.parseLong(match.group(2), 16);
                found.add(new Chunk(block, match.group(1), version));
            }
        }
        return found;
    }

    private static String readHeader(FileChannel channel, long block) throws IOException {
        var header = ByteBuffer.allocate(HEADER_LIMIT);
        channel.read(header, block * BLOCK_BYTES);
        return new String(header.array(), StandardCharsets.ISO_8859_1);
    }

    /** Rewrites both copies of the file header to refer to the chunk, if either is readable. */
    private static void pointHeaderAt(Chunk chunk, FileChannel channel) throws IOException {
        var header = FILE_HEADER.matcher(readHeader(channel, 0));
        if (!header.lookingAt() && !header.reset(readHeader(channel, 1)).lookingAt()) {
            return;
        }
        String updated =
                header.group(1)
                        .replaceFirst(",block:[0-9a-f]+", ",block:" + toHexString(chunk.block()))
                        .replaceFirst(",chunk:[0-9a-f]+", ",chunk:" + chunk.id())
                        .replaceFirst(
                                ",version:[0-9a-f]+", ",version:" + toHexString(chunk.version()))
                        .replaceFirst(",clean:[0-9a-f]+", "");
        byte[] bytes = updated.getBytes(StandardCharsets.ISO_8859_1);
        var text = new StringBuilder(updated);
        DataUtils.appendMap(text, "fletcher", DataUtils.getFletcher32(bytes, 0, bytes.length));
        bytes = text.append('\n').toString().getBytes(StandardCharsets.ISO_8859_1);
        channel.write(ByteBuffer.wrap(bytes), 0);
        channel.write(ByteBuffer.wrap(bytes), BLOCK_BYTES);
    }
}
