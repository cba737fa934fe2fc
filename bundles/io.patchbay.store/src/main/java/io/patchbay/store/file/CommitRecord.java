package io.patchbay.store.file;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Metadata written atomically with each commit and used to verify the data file.
 *
 * @param format the format version of record names and contents
 * @param incarnation the ID of the store's history
 * @param sequence the number of commits so far
 * @param digest the digest of all records
 */
record CommitRecord(int format, long incarnation, long sequence, RecordDigest digest) {
    /** The current format version. Older formats are migrated by writing a new file. */
    static final int FORMAT = 1;

    private static final int BYTES = 2 * Integer.BYTES + 4 * Long.BYTES;

    static CommitRecord initial(long incarnation) {
        return new CommitRecord(FORMAT, incarnation, 0, RecordDigest.EMPTY);
    }

    /** Returns the initial commit record of an empty file that continues this history. */
    CommitRecord withEmptyDigest() {
        return new CommitRecord(FORMAT, incarnation, sequence, RecordDigest.EMPTY);
    }

    byte[] bytes() {
        var bytes = ByteBuffer.allocate(BYTES);
        bytes.putInt(format).putLong(incarnation).putLong(sequence);
        bytes.putLong(digest.count()).putLong(digest.sum());
        return bytes.putInt(checksum(bytes.array())).array();
    }

    /** Parses a commit record. Returns empty if the length or checksum is wrong. */
    static Optional<CommitRecord> parse(byte[] bytes) {
        if (bytes.length != BYTES) {
            return Optional.empty();
        }
        var in = ByteBuffer.wrap(bytes);
        int format = in.getInt();
        long incarnation = in.getLong();
        long sequence = in.getLong();
        var digest = new RecordDigest(in.getLong(), in.getLong());
        var commitRecord = new CommitRecord(format, incarnation, sequence, digest);
        return in.getInt() == checksum(bytes) ? Optional.of(commitRecord) : Optional.empty();
    }

    /** Returns the CRC32C of all bytes except the last four, which hold that checksum. */
    static int checksum(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
