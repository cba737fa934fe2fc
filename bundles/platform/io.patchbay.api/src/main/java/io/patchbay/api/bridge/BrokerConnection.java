package io.patchbay.api.bridge;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A connection to an external broker, shared by all mappings that refer to its link. The
 * implementation is responsible for reconnecting. A one-way connector overrides only one of {@link
 * #sink} and {@link #source}.
 */
@ConsumerType
public interface BrokerConnection extends AutoCloseable {
    /**
     * Creates the sink of an outbound mapping. May block for a few seconds.
     *
     * @param mapping the mapping name combined with the node name; unique among sinks, stable
     *     across restarts, and suitable for client IDs and logs
     * @param options the constant {@code options} of the mapping's action. Options that contain
     *     expressions are passed with each record instead. Keys that have not been read when this
     *     method returns are reported to the operator as unknown
     * @throws ConfigException if an option is invalid; the mapping stays stopped until it is
     *     changed
     * @throws Exception on a transient failure; the bridge retries later
     */
    default Sink sink(String mapping, ConfigReader options) throws Exception {
        throw new UnsupportedOperationException(
                "this connector does not support outbound mappings");
    }

    /**
     * Starts consuming for an inbound mapping and passes the records to the handler. May block for
     * a few seconds. Unknown options and exceptions are treated as for {@link #sink}.
     *
     * @param mapping the mapping name, identical on all nodes and suitable as a consumer group name
     * @param shard the zero-based index of this source among the sources, on any node, that share
     *     the mapping's records
     * @param options the {@code from} object of the mapping
     */
    default Source source(String mapping, int shard, ConfigReader options, RecordHandler handler)
            throws Exception {
        throw new UnsupportedOperationException("this connector does not support inbound mappings");
    }

    /**
     * Replaces {@link #source} if this node has already opened a source with the same {@linkplain
     * BridgeConnector#sourceStateId state}, also before a restart. An implementation releases the
     * parts of the state that only the previous options need, such as subscriptions.
     *
     * @param previous the options of that source, which are usually the same
     */
    default Source resumeSource(
            String mapping,
            int shard,
            ConfigReader options,
            ConfigReader previous,
            RecordHandler handler)
            throws Exception {
        return source(mapping, shard, options, handler);
    }

    /**
     * Stops the broker from adding records to {@linkplain BridgeConnector#sourceStateId state} that
     * no mapping uses any more, and consumes those that {@link #release} would destroy. The bridge
     * closes the source once it {@linkplain Source#isDrained is drained}. May block for a few
     * seconds. After a failure or restart, it is called again, even if the state no longer exists.
     *
     * @return the source, or empty (the default) if releasing the state destroys no records
     */
    default Optional<Source> drain(
            String mapping, int shard, ConfigReader options, RecordHandler handler)
            throws Exception {
        return Optional.empty();
    }

    /**
     * Deletes {@linkplain BridgeConnector#sourceStateId state} that no mapping uses any more.
     * Follows {@link #drain}. Must succeed if the state does not exist. May block for several
     * seconds.
     *
     * @throws Exception on a transient failure; the bridge retries for a day
     */
    default void release(String mapping, int shard, ConfigReader options) throws Exception {}

    /**
     * Moves the position at which an inbound mapping continues. Called only while the mapping is
     * paused; its sources may still be closing. May block for several seconds.
     *
     * @param mapping the mapping name, as passed to {@link #source}
     * @param options the {@code from} object of the mapping
     * @param position the new position, in a format that the connector defines
     * @return a description of each position that was set, for display to operators
     * @throws ConfigException if the position is invalid
     */
    default List<Map<String, Object>> resetOffsets(
            String mapping, ConfigReader options, ConfigReader position) throws Exception {
        throw new UnsupportedOperationException("this connector cannot reset offsets");
    }

    /**
     * Returns the current connection error for display to operators, or empty if the connection is
     * healthy. The text must not contain secrets. Called from any thread; must not block.
     */
    default Optional<String> currentError() {
        return Optional.empty();
    }

    /**
     * Returns the variables available to the expressions of this link's mappings in addition to
     * {@code broker} and {@code event}, for example {@code {kafka: {topics: {…}}}}. Called once
     * after the connection is opened.
     */
    default Map<String, Object> context() {
        return Map.of();
    }

    /**
     * Returns whether topics are relative URLs. The bridge then percent-encodes the values that an
     * event inserts into a mapping's topic, and makes the event a dead letter if one could leave
     * its path segment. Called once after the connection is opened.
     */
    default boolean hasUrlTopics() {
        return false;
    }

    /**
     * Returns how many records the sinks of this connection may have in flight together, or 0 for
     * no limit. The bridge divides that number among the mappings, and a record that waits for its
     * turn has not been attempted yet. Closing a sink must abort its sends. Called once after the
     * connection is opened.
     */
    default int maxConcurrentSends() {
        return 0;
    }

    /**
     * Converts a WAMP topic to a broker topic, for outbound mappings that do not specify one.
     * Called from any thread.
     */
    default String topicOf(Uri uri) {
        return uri.toString();
    }

    /**
     * Converts a broker topic to a WAMP topic, for inbound mappings that do not specify one. This
     * is the inverse of {@link #topicOf}.
     */
    default Uri uriOf(String topic) {
        return Uri.of(topic);
    }

    /**
     * Closes the connection. Called after all its sinks and sources have been closed; must return
     * within a few seconds.
     */
    @Override
    void close();
}
