package io.patchbay.api.bridge;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * A connector for one type of external broker, registered as an OSGi service with the {@link #NAME}
 * property. It can be registered and unregistered at any time without losing accepted events.
 *
 * <p>A connector only converts between {@link BridgeRecord}s and the broker's protocol. Queuing,
 * retries and delivery policy are implemented by the bridge bundle.
 *
 * <p>A <em>link</em> is a configured connection to one broker. A <em>mapping</em> is a rule that
 * uses a link, either <em>outbound</em>, to send events to the broker, or <em>inbound</em>, to
 * consume its records. Only {@link #open} must be implemented.
 *
 * <p>The bridge calls a connector on pooled platform threads, with its bundle's class loader as the
 * context class loader. It interrupts and abandons a call that exceeds {@code connector.timeout},
 * or five seconds while the link is closing.
 *
 * <p>The {@link io.patchbay.api.outbound.Outbound} service provides the TLS, proxy and OAuth
 * settings that the built-in connectors have. If a secret in the settings of a link changes, the
 * bridge validates them and opens the link again.
 *
 * <p>If the constructor takes no service other than {@code Outbound}, {@code patchbay config check}
 * constructs the connector outside the OSGi framework and validates with it, without activating it.
 * The constructor must therefore have no side effects.
 *
 * <h2>Lifecycle</h2>
 *
 * <ol>
 *   <li>{@link #open} creates a {@link BrokerConnection} for each configured link.
 *   <li>The bridge creates a {@link Sink} for each outbound mapping and a {@link Source} for each
 *       shard of an inbound mapping.
 *   <li>The bridge closes all sinks and sources before it closes their connection. Closing ends the
 *       connector's threads, but keeps its {@linkplain #sourceStateId state at the broker}.
 *   <li>The bridge closes all connections before the component is deactivated. Deactivation must
 *       remove what the connector or its libraries have added to the JVM, such as security
 *       providers. After a failed update, the same classes are activated again.
 * </ol>
 *
 * <pre>{@code
 * @Component(property = BridgeConnector.NAME + "=acme")
 * public final class AcmeConnector implements BridgeConnector {
 *     record Link(@Setting(key = "url") @Description("Address of the broker.") URI url) {}
 *
 *     @Override
 *     public SettingTypes settingTypes() {
 *         return new SettingTypes(Link.class, SettingTypes.None.class, SettingTypes.None.class);
 *     }
 *
 *     @Override
 *     public BrokerConnection open(String name, ConfigReader settings) {
 *         var client = new AcmeClient(SettingsBinder.bind(Link.class, settings).url());
 *         return new BrokerConnection() {
 *             @Override
 *             public Sink sink(String mapping, ConfigReader options) {
 *                 return record ->
 *                         client.send(record.topic(), record.headers(), record.payloadOrEmpty())
 *                                 .thenApply(ack -> SendResult.ACCEPTED);
 *             }
 *
 *             @Override
 *             public void close() {
 *                 client.close();
 *             }
 *         };
 *     }
 * }
 * }</pre>
 */
@ConsumerType
public interface BridgeConnector {
    /** The service property that holds the connector name, in lower case, such as {@code kafka}. */
    String NAME = "patchbay.bridge.connector";

    /**
     * Opens a connection, which stays in use until {@link BrokerConnection#close}. May block for a
     * few seconds, but need not wait for the broker: a connection that connects or reconnects in
     * the background reports its state through {@link BrokerConnection#currentError}.
     *
     * @param name the link name, unique in the cluster and suitable for client IDs and logs
     * @param settings the link configuration, to be bound to its {@linkplain #settingTypes record};
     *     keys that have not been read when this method returns are unknown, which is an error
     *     unless the link comes from the store
     * @throws ConfigException if a setting is invalid; the link stays closed until it is
     *     reconfigured
     * @throws Exception on a transient failure; the bridge retries with backoff
     */
    BrokerConnection open(String name, ConfigReader settings) throws Exception;

    /**
     * Checks that the broker accepts a connection with the settings, for {@code bridge link test}.
     * Must not send records, nor disturb a link that runs with the same settings. May block for
     * several seconds.
     *
     * <p>Return only after the broker has answered. The default fails, because a successful {@link
     * #open} does not prove that.
     *
     * @param name a name for client IDs and logs that differs from the link's
     * @return what was verified, for display to operators
     * @throws Exception usually an {@link IOException}, with a message that names the cause of the
     *     failure
     */
    default String test(String name, ConfigReader settings) throws Exception {
        throw new IOException(
                "nothing was tested, because the connector has no connection check; see the status of the link's mappings");
    }

    /**
     * Returns the Java records that declare the settings and options. The result must be constant.
     * The default accepts all keys.
     */
    default SettingTypes settingTypes() {
        return new SettingTypes(
                SettingTypes.Any.class, SettingTypes.Any.class, SettingTypes.Any.class);
    }

    /**
     * Checks the settings of a link beyond the constraints of its {@linkplain SettingTypes#link
     * settings record}, without connecting, so that an invalid change is rejected before it
     * replaces a working link. Keys that neither the record nor this method reads are rejected as
     * unknown. Called from any thread; may read local files.
     *
     * @throws ConfigException if a setting is invalid
     */
    default void validateSettings(ConfigReader settings) {}

    /**
     * Like {@link #validateSettings}, but checks the options of an outbound mapping against its
     * link. Must not block.
     *
     * @param settings the link settings
     * @throws ConfigException if the link does not support the options
     */
    default void validateSink(ConfigReader settings, ConfigReader options) {}

    /**
     * Like {@link #validateSink}, for an inbound mapping.
     *
     * @param shards the number of sources that the mapping opens in the cluster
     * @param answersRequests the value of {@link RecordHandler#answersRequests}
     */
    default void validateSource(
            ConfigReader settings, ConfigReader options, int shards, boolean answersRequests) {}

    /**
     * Returns the identities under which a sink connects, if the broker disconnects a client when
     * another one uses the same identity. The bridge rejects a mapping that shares an identity with
     * another mapping of this connector, so each string must include the broker's address. Must not
     * block. The default returns none.
     *
     * @param link the link name
     * @param settings the link settings
     * @param mapping the name that is passed to {@link BrokerConnection#sink}
     * @throws ConfigException if a setting or option is invalid
     */
    default Set<String> sinkClientIds(
            String link, ConfigReader settings, String mapping, ConfigReader options) {
        return Set.of();
    }

    /** Like {@link #sinkClientIds}, for the arguments of {@link BrokerConnection#source}. */
    default Set<String> sourceClientIds(
            String link, ConfigReader settings, String mapping, int shard, ConfigReader options) {
        return Set.of();
    }

    /**
     * Identifies the state that a source leaves at the broker when it closes, such as a consumer
     * group or a persistent session. Must not block. The default returns empty, for no state.
     *
     * <p>The bridge remembers the ID across restarts. A later source with the same ID is opened by
     * {@link BrokerConnection#resumeSource}. Once no shard of any mapping of this connector has the
     * ID, the bridge opens a connection with the link's former settings, and calls {@link
     * BrokerConnection#drain} and {@link BrokerConnection#release} with the former arguments. The
     * ID must not contain the broker's address; see {@link #sourceAddress}.
     *
     * @throws ConfigException if a setting or option is invalid
     */
    default Optional<String> sourceStateId(
            String link, ConfigReader settings, String mapping, int shard, ConfigReader options) {
        return Optional.empty();
    }

    /**
     * Returns the address of the broker that has the {@linkplain #sourceStateId state} of a source,
     * without credentials. After the address has changed, the source is opened by {@link
     * BrokerConnection#source}, and the state at the former address is released unless {@link
     * #isSameBroker} is true. Must not block. The default is the same for all settings.
     *
     * @throws ConfigException if a setting or option is invalid
     */
    default String sourceAddress(ConfigReader settings, ConfigReader options) {
        return "";
    }

    /**
     * Returns whether two different {@linkplain #sourceAddress addresses} lead to the same state,
     * for example because they are two listeners of one broker. Must not disturb running sources,
     * and must return {@code true} in case of doubt, as the default does. May block for several
     * seconds.
     *
     * @param link the name of the former link, for client IDs and logs
     * @throws Exception on a transient failure; the bridge keeps the state and retries for a day
     */
    default boolean isSameBroker(
            String link,
            ConfigReader formerSettings,
            ConfigReader formerOptions,
            ConfigReader settings,
            ConfigReader options)
            throws Exception {
        return true;
    }

    /**
     * Checks a constant topic to which a mapping sends records or dead letters. Must not block. The
     * default accepts everything.
     *
     * @param topic a reader whose value is the topic name
     * @throws ConfigException if the broker's protocol does not allow the name
     */
    default void validateTopic(ConfigReader topic) {}
}
