package io.patchbay.api.bridge;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.concurrent.CompletionStage;

/** The callback to which a {@link Source} passes consumed records. Thread-safe and non-blocking. */
@ProviderType
public interface RecordHandler {
    /**
     * Accepts a record. Records with the same topic and key are published in call order.
     *
     * <p>The stage completes once the record has been handed to the router or dead-lettered. Only
     * then may the source acknowledge it or commit its offset. If the stage fails, the mapping is
     * stopping or the record was withdrawn; leave it unacknowledged so that the broker redelivers
     * it to the next consumer.
     */
    CompletionStage<Void> accept(BridgeRecord record);

    /**
     * Sends a record that the source cannot process to the dead-letter queue with the given cause.
     * If its payload is {@code null}, the content counts as lost and the dead letter cannot be
     * replayed. Do not call this for a local failure, such as a missing codec; report that through
     * {@link Source#currentError} and retry. The stage has the same meaning as for {@link #accept}.
     */
    CompletionStage<Void> deadLetter(BridgeRecord record, String cause);

    /**
     * Takes back records whose partition this source no longer owns, so that they cannot arrive
     * after the newer ones that the next owner delivers. Their stages fail unless they have
     * completed already, no further attempt starts, and calls in progress are canceled.
     *
     * @param records stages that {@link #accept} or {@link #deadLetter} has returned
     */
    default void withdraw(Collection<? extends CompletionStage<Void>> records) {
        records.forEach(record -> record.toCompletableFuture().cancel(false));
    }

    /**
     * Counts and logs records that will never be passed to this handler, for example because the
     * broker deleted them before they were read.
     *
     * @param cause what happened to which records; must not contain secrets or payload data
     */
    void reportLoss(long count, String cause);

    /**
     * Returns whether the handler's buffer is full. This becomes true before {@link Source#pause}
     * is called, so a source that can produce records quickly checks it before each fetch.
     */
    boolean isFull();

    /**
     * Reserves memory for the next record, for a source that knows its size before it reads it. The
     * reservation ends with the next record or call. If memory is short, the sources of all
     * mappings take turns: after a refusal, call again when notified and at least once a second, or
     * give up with a size of 0.
     *
     * @param onAvailable may run on any thread after a refusal; must not block
     * @return whether the record may be read
     */
    boolean tryReserve(long bytes, Runnable onAvailable);

    /** Returns whether the mapping replies to {@linkplain #request requests}. Constant. */
    default boolean answersRequests() {
        return false;
    }

    /**
     * Accepts a record whose sender expects a reply. The stage has the same meaning as for {@link
     * #accept}. If the mapping {@linkplain #answersRequests answers requests}, they are processed
     * concurrently and never pause the source: excess requests get an error reply. Otherwise the
     * record is processed like any other.
     */
    default CompletionStage<Void> request(BridgeRecord record, Responder responder) {
        return accept(record);
    }

    /**
     * Returns whether the mapping publishes retained events. These are held in memory only, so the
     * source should deliver the broker's retained messages whenever it connects. Constant.
     */
    default boolean mirrorsRetained() {
        return false;
    }
}
