package io.patchbay.store.file;

/**
 * An order-independent digest of a set of records.
 *
 * @param count the number of records
 * @param sum the sum of their fingerprints
 */
record RecordDigest(long count, long sum) {
    static final RecordDigest EMPTY = new RecordDigest(0, 0);

    RecordDigest with(byte[] content) {
        return new RecordDigest(count + 1, sum + StoredRecord.fingerprint(content));
    }

    RecordDigest without(byte[] content) {
        return new RecordDigest(count - 1, sum - StoredRecord.fingerprint(content));
    }
}
