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
     * bridge then discards it. After a failure, or without a result before {@link #close}, the
     * bridge may send the record again.
     *
     * <p>A failed stage or a thrown exception is treated as {@link SendResult#failed}, except that
     * {@link io.patchbay.wamp.InvalidOptionException} is treated as {@link SendResult#invalid}.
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
     * {@code true} only if they cannot be reordered: when one fails without being invalid, the
     * later ones must fail too, which an {@link OrderingBarrier} ensures. The result must be
     * constant.
     */
    default boolean supportsPipelining() {
        return false;
    }

    /**
     * Tells the sink that the bridge drops a record which may have been processed, instead of
     * sending it again. A sink should then not share a client that other sinks may close. Called
     * before the first record, and only for a mapping with {@code at_most_once} delivery.
     */
    default void requireAtMostOnce() {}

    /**
     * Returns why the sink cannot send a record now or why a result is overdue, or empty if it
     * knows no reason. The text should name the topic or partition. Called about every five seconds
     * while the sink is idle or a result is overdue; may block, for example to reconnect, and may
     * complete outstanding results.
     *
     * <p>An idle mapping is reported as failing until a later check or send succeeds. For an
     * overdue result, the text replaces the bridge's generic one. A sink needs this only if {@link
     * BrokerConnection#currentError} does not cover it.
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
