package io.patchbay.eventlog;

import java.util.List;

/**
 * Consecutive records of a stream, which one node sends to another.
 *
 * @param offset the offset of the first record. If the receiver's copy ends before it, the sender
 *     no longer has the events between
 * @param isSealed whether the stream ends after these records
 */
record Chunk(StreamId stream, long offset, boolean isSealed, List<byte[]> records) {}
