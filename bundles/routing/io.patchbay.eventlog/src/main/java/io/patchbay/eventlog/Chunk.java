package io.patchbay.eventlog;

import java.util.List;

/**
 * Consecutive records of a stream, which one node sends to another.
 *
 * @param start the offset before which the sender has evicted the stream
 * @param offset the offset of the first record. If the receiver's copy ends before it, the sender
 *     lacks the events between
 * @param isSealed whether the stream ends after these records
 * @param evictedTopics the sender's {@link EvictedTopics}, or empty if the receiver has its own
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Chunk(
        StreamId stream,
        long start,
        long offset,
        boolean isSealed,
        List<byte[]> records,
        byte[] evictedTopics) {}
