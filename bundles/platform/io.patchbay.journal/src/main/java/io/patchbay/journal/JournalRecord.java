package io.patchbay.journal;

/**
 * A journal record.
 *
 * @param position the start position in the journal
 */
public record JournalRecord(long position, byte[] bytes) {
    /** Creates the record that ends at the given reader position. */
    public static JournalRecord endingAt(long position, byte[] bytes) {
        return new JournalRecord(position - Journal.HEADER_BYTES - bytes.length, bytes);
    }

    /** Returns the position of the next record. */
    public long end() {
        return position + Journal.HEADER_BYTES + bytes.length;
    }
}
