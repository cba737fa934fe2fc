package io.patchbay.transport.websocket;

import io.patchbay.spi.transport.BatchReader;
import io.patchbay.wamp.format.MalformedDocumentException;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * Delivers the messages of a batch one by one. Buffers the remainder when reading is paused or the
 * connection must yield to others. Confined to the event loop.
 */
final class BatchDispatcher {
    private static final int MAX_BYTES_PER_ITERATION = 64 * 1024;

    private final WebSocketConnection connection;
    private final boolean isText;
    private @Nullable BatchReader backlog;

    BatchDispatcher(WebSocketConnection connection, boolean isText) {
        this.connection = connection;
        this.isText = isText;
    }

    /** Returns whether a batch has been only partially delivered. */
    boolean hasBacklog() {
        return backlog != null;
    }

    /** Returns the bytes held for a partially delivered batch. */
    long capacity() {
        return backlog == null ? 0 : backlog.data().length;
    }

    /** Dispatches a complete batch. The array is valid only during this call. */
    void dispatch(byte[] data, int offset, int length) {
        try {
            var batch = new BatchReader(data, offset, length, isText);
            deliver(batch);
            if (batch.hasNext() && !connection.isClosing()) {
                int from = batch.position();
                byte[] remainder = Arrays.copyOfRange(data, from, from + batch.remaining());
                backlog = new BatchReader(remainder, 0, remainder.length, isText);
            }
        } catch (MalformedDocumentException e) {
            reject(e);
        }
    }

    /** Resumes delivery of the buffered batch. Returns whether it is finished. */
    boolean drainBacklog() {
        BatchReader batch = backlog;
        if (batch == null) {
            return true;
        }
        try {
            deliver(batch);
        } catch (MalformedDocumentException e) {
            reject(e);
        }
        if (connection.isClosing() || !batch.hasNext()) {
            backlog = null;
        }
        return backlog == null;
    }

    private void deliver(BatchReader batch) {
        int yieldPosition = batch.position() + MAX_BYTES_PER_ITERATION;
        while (connection.handler() != null && connection.isReading() && batch.hasNext()) {
            batch.next();
            connection.setBatchSeparator(batch.separator());
            connection.reader().deliverMessage(batch.data(), batch.offset(), batch.length());
            if (batch.position() >= yieldPosition && batch.hasNext()) {
                connection.yieldToEventLoop();
            }
        }
    }

    private void reject(MalformedDocumentException e) {
        connection.fail(CloseCode.INVALID_DATA, String.valueOf(e.getMessage()));
    }
}
