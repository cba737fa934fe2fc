package io.patchbay.api.bridge;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Sends the records of one outbound mapping to a broker.
 *
 * <p>All methods are called sequentially, not always on the same thread. They may block, which
 * delays only that mapping. The bridge calls {@link #send} for a batch of records, then {@link
 * #flush}, and then waits for the results. It replaces a sink whose sends or health checks have
 * only failed for a minute while the connection reports no error.
 */
@ConsumerType
@FunctionalInterface
public interface Sink extends AutoCloseable {
    /**
     * Sends a record. The stage may complete on any thread. It must not yield {@link
     * SendResult#ACCEPTED} until the broker has taken responsibility for the record, because the
     * bridge then discards it. A {@linkplain SendResult#rejected rejected} record becomes a dead
     * letter. Records with any other result, or with none before {@link #close}, are retained so
     * that they can be sent again.
     *
     * <p>A failed stage or a thrown exception is treated as {@link SendResult.Retry}, except that
     * {@link io.patchbay.wamp.InvalidOptionException} is treated as {@link SendResult.Rejected}.
     */
    CompletionStage<SendResult> send(BridgeRecord record);

    /**
     * Sends any buffered records. Always called after a batch of records, before the bridge waits
     * for their results. A transactional sink begins a transaction with the first record and
     * commits it here.
     */
    default void flush() {}

    /**
     * Returns whether several records with the same topic and key may be in flight at once. Return
     * {@code true} only if they cannot be reordered: when one fails, all later ones must fail too,
     * which an {@link OrderingBarrier} ensures. The result must be constant.
     */
    default boolean supportsPipelining() {
        return false;
    }

    /**
     * Declares that the mapping sends all records to one topic. If that topic is missing or not
     * permitted, the records are not at fault, and the sink should request a retry instead of
     * rejecting them. Called at most once, before the first record; must not block.
     */
    default void useFixedTopic() {}

    /**
     * Checks an idle sink, and returns why it could not send a record now, or empty if it could.
     * The mapping is reported as failing until a later check or send succeeds. Called about every
     * five seconds while no result is outstanding; may block, for example to reconnect. A sink
     * needs this only if {@link BrokerConnection#currentError} does not cover it.
     */
    default Optional<String> checkHealth() {
        return Optional.empty();
    }

    /**
     * Releases all resources. The bridge first waits a few seconds for outstanding results, and
     * ignores any that arrive later.
     */
    @Override
    default void close() {}
}
