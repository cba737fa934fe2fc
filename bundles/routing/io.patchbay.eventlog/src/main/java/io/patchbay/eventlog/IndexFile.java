package io.patchbay.eventlog;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * Sorted, non-negative numbers in pages that end with a CRC32C checksum. The last page is filled up
 * with {@link Long#MAX_VALUE}. The file is not synced, because no other process reads it.
 */
record IndexFile(Path path, int pages) {
    private static final int PAGE_BYTES = 4096;
    private static final int CONTENT_BYTES = PAGE_BYTES - Long.BYTES;
    private static final int PAGE_ENTRIES = CONTENT_BYTES / Long.BYTES;

    /** The pages that a search tries next to its estimate before it bisects. */
    private static final int NEIGHBOR_PROBES = 2;

    static IndexFile write(Path path, long[] sorted, int count) throws IOException {
        var file = new IndexFile(path, count / PAGE_ENTRIES + 1);
        var page = ByteBuffer.allocate(PAGE_BYTES);
        try (OutputStream out = Files.newOutputStream(path)) {
            for (int number = 0; number < file.pages; number++) {
                page.clear();
                for (int i = number * PAGE_ENTRIES; page.position() < CONTENT_BYTES; i++) {
                    page.putLong(i < count ? sorted[i] : Long.MAX_VALUE);
                }
                out.write(page.putLong(file.checksum(page, number)).array());
            }
        }
        return file;
    }

    /** Includes the place of the page, to notice a misdirected write. */
    private long checksum(ByteBuffer page, int number) {
        var checksum = new CRC32C();
        checksum.update(page.array(), 0, CONTENT_BYTES);
        return (long) (path.hashCode() + number) << Integer.SIZE | checksum.getValue();
    }

    /** Returns the rest of the page with the first entry that is not less than a value. */
    LongBuffer seek(long value) throws IOException {
        try (var file = FileChannel.open(path, StandardOpenOption.READ)) {
            int low = 0;
            int high = pages - 1;
            int number = (int) (((value >>> 32) * pages) >>> 31); // entries begin with a hash
            for (int probes = 0; ; probes++) {
                LongBuffer page = read(file, number);
                if (page.get(PAGE_ENTRIES - 1) < value) {
                    low = number + 1;
                } else if (page.get(0) > value && number > low) {
                    high = number;
                } else {
                    return skipLess(page, value);
                }
                int neighbor = number < low ? low : high - 1;
                number = probes < NEIGHBOR_PROBES ? neighbor : (low + high) >>> 1;
            }
        }
    }

    /** Consumes the entries that are less than a value. */
    static LongBuffer skipLess(LongBuffer entries, long value) {
        while (entries.hasRemaining() && entries.get(entries.position()) < value) {
            entries.get();
        }
        return entries;
    }

    private LongBuffer read(FileChannel file, int number) throws IOException {
        var page = ByteBuffer.allocate(PAGE_BYTES);
        if (file.read(page, (long) number * PAGE_BYTES) != PAGE_BYTES
                || page.getLong(CONTENT_BYTES) != checksum(page, number)) {
            throw new IOException(path + " is corrupt");
        }
        return page.rewind().asLongBuffer().limit(PAGE_ENTRIES);
    }
}
