package io.patchbay.store.replication.replica;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;

/** The serving node's cursor over the records of a paged pull. */
final class PullCursor {
    private static final int RECORD_OVERHEAD_BYTES = 64;

    private final long id;
    private final Iterator<RecordKey> recordKeys;
    private final boolean isFull;
    private CausalContext coveredContext;
    private int nextPageNumber;

    /**
     * @param coveredContext the context that the receiver covers after applying all pages
     */
    PullCursor(
            long id,
            Collection<RecordKey> recordKeys,
            CausalContext coveredContext,
            boolean isFull) {
        this.isFull = isFull;
        this.id = id;
        this.recordKeys = recordKeys.iterator();
        this.coveredContext = coveredContext;
    }

    boolean isNext(ReplicationMessage.NextPage request) {
        return request.id() == id && request.page() == nextPageNumber;
    }

    /**
     * Builds the next page from the current records. Unreadable and oversized records are skipped
     * and excluded from the covered context.
     *
     * @param targetBytes the approximate page size
     * @param maxRecordBytes the approximate maximum size of one record
     */
    ReplicationMessage.Page nextPage(
            VersionedRecordStore store, int targetBytes, int maxRecordBytes) {
        var items = new ArrayList<RecordTransfer>();
        int bytes = 0;
        while (recordKeys.hasNext() && bytes < targetBytes) {
            RecordKey recordKey = recordKeys.next();
            RecordTransfer item = store.exportRecord(recordKey, maxRecordBytes);
            if (item == null) {
                coveredContext = coveredContext.without(store.dots(recordKey));
            } else {
                items.add(item);
                bytes += estimateBytes(item);
            }
        }
        boolean isLast = !recordKeys.hasNext();
        CausalContext horizon =
                isLast || nextPageNumber == 0 ? store.purgeHorizon() : CausalContext.EMPTY;
        return new ReplicationMessage.Page(
                id,
                nextPageNumber++,
                store.context(),
                items,
                coveredContext,
                horizon,
                isFull,
                isLast);
    }

    /** Estimates the encoded size of a record. */
    static int estimateBytes(RecordTransfer item) {
        int bytes = RECORD_OVERHEAD_BYTES + ReplicaDataEncoder.encodedSize(item.recordKey().key());
        for (RecordVersion version : item.entry().versions()) {
            byte[] value = version.value();
            bytes += value == null ? 0 : value.length;
        }
        return bytes;
    }
}
