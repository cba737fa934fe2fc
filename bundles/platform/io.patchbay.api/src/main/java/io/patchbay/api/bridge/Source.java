package io.patchbay.api.bridge;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Optional;

/**
 * Consumes records from a broker for one inbound mapping. Called by one thread at a time unless
 * noted otherwise.
 */
@ConsumerType
public interface Source extends AutoCloseable {
    /**
     * Applies back-pressure: stops fetching until {@link #resume}, but keeps the connection open.
     * Records already fetched may still be passed to the handler. Must not block.
     */
    void pause();

    /** Resumes fetching after {@link #pause}. Must not block. */
    void resume();

    /**
     * Returns the number of records at the broker from the oldest unfinished one on, or 0 if
     * unknown. Called from any thread; must not block.
     */
    default long lag() {
        return 0;
    }

    /**
     * Returns the error that currently prevents consumption, for display to operators, or empty if
     * there is none. The text must not contain secrets. Connection errors are reported by {@link
     * BrokerConnection#currentError} instead. The bridge replaces a source that reports errors for
     * a minute while the connection reports none. Called from any thread; must not block.
     */
    default Optional<String> currentError() {
        return Optional.empty();
    }

    /**
     * Returns why some topics or partitions cannot be consumed while the others can, or empty. The
     * text names them and must not contain secrets. The bridge reports the mapping as degraded and
     * keeps the source. Called from any thread; must not block.
     */
    default Optional<String> partialError() {
        return Optional.empty();
    }

    /**
     * Returns how many records may stay unacknowledged while they wait for a retry, or 0 (the
     * default) if the broker keeps all later records for as long as the mapping waits. A broker
     * that would drop them needs a limit, beyond which the bridge makes dead letters of the waiting
     * records. The result must be constant.
     */
    default int maxWaitingRecords() {
        return 0;
    }

    /**
     * Returns whether this source has stopped permanently, for example because a thread of its
     * client has died. The bridge then reports {@link #currentError}, closes the source and opens a
     * new one. Called from any thread; must not block.
     */
    default boolean hasFailed() {
        return false;
    }

    /**
     * Returns whether a source from {@link BrokerConnection#drain} has received its last record,
     * and the handler has accepted all of them. Called from any thread; must not block.
     */
    default boolean isDrained() {
        return false;
    }

    /**
     * Stops consuming. When this method returns, the handler is no longer called, and all records
     * that it has accepted have been acknowledged to the broker. Must return within a few seconds.
     */
    @Override
    void close();
}
