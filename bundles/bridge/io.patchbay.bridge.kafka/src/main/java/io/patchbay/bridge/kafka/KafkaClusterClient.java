package io.patchbay.bridge.kafka;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.bridge.kafka.KafkaLinkSettings.Cluster;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The client configuration of a Kafka cluster and an admin client for health and topic checks.
 * Thread-safe.
 */
final class KafkaClusterClient implements AutoCloseable {
    private static final int REQUEST_TIMEOUT_MS = 5000;

    /** About one minute of probes. */
    private static final int MAX_FAILED_PROBES = 20;

    private final Map<String, Object> clientConfig;
    private final OutboundClient client;
    private final Duration probeTimeout;
    private final Optional<String> tokenUrl;
    private final boolean autoCreateTopics;

    private final ResponseLimit responseLimit = ResponseLimit.forMetadata();
    private final ProducerPool producers = new ProducerPool(responseLimit);
    private final TopicLookups lookups = new TopicLookups(this::requestTopics);
    private final KafkaHealthCheck healthCheck;

    /**
     * Creates the admin client.
     *
     * @param name the name from which client IDs are derived
     */
    KafkaClusterClient(String name, ConfigReader settings, Outbound outbound) {
        var config = new HashMap<>(KafkaClientSettings.of(name, settings));
        Cluster cluster = Cluster.of(settings);
        this.autoCreateTopics = cluster.autoCreatesTopics();
        ConnectionSettings connection = cluster.connection();
        this.probeTimeout = connection.timeoutOrDefault();
        this.client = outbound.open("link " + name, connection);
        config.put(KafkaClientSettings.OUTBOUND_CLIENT, client);
        this.clientConfig = Map.copyOf(config);
        this.tokenUrl = KafkaClientSettings.ownTokenUrl(cluster);
        tokenUrl.ifPresent(TokenUrlAllowList::add);
        try {
            this.healthCheck =
                    new KafkaHealthCheck(
                            () ->
                                    KafkaClientFactory.create(
                                            responseLimit, () -> Admin.create(clientConfig)),
                            MAX_FAILED_PROBES,
                            probeTimeout,
                            this::describe);
        } catch (RuntimeException e) {
            releaseCredentials();
            throw KafkaErrorClassifier.withCause(e);
        }
    }

    /** Adds what only the connection settings know. */
    private String describe(Throwable failure) {
        try {
            client.tlsContext(); // without its files, a client merely times out
        } catch (OutboundException e) {
            return e.getMessage();
        }
        if (KafkaErrorClassifier.unwrap(failure) instanceof SslAuthenticationException handshake) {
            OutboundException cause = client.explain(handshake);
            if (cause.reason() == OutboundException.Reason.CLIENT_CERTIFICATE) {
                return cause.getMessage();
            }
        }
        return responseLimit.recentError().orElseGet(() -> KafkaErrorClassifier.describe(failure));
    }

    /** Asks a broker for the ID of the cluster. Blocks. */
    String clusterId() throws IOException, InterruptedException {
        try {
            var options = new DescribeClusterOptions().timeoutMs((int) probeTimeout.toMillis());
            return healthCheck.admin().describeCluster(options).clusterId().get();
        } catch (ExecutionException e) {
            throw new IOException(describe(e));
        }
    }

    /** Reads the settings without creating a client. */
    static void validate(ConfigReader settings) {
        KafkaClientSettings.of("", settings);
        ClientProperties.validate(Cluster.of(settings), settings);
    }

    /** Returns the Kafka configuration shared by all clients of this cluster. */
    Map<String, Object> clientConfig() {
        return clientConfig;
    }

    ProducerPool producers() {
        return producers;
    }

    boolean autoCreatesTopics() {
        return autoCreateTopics;
    }

    /** Asks a broker about topics. The future does not fail, and completes within five seconds. */
    CompletableFuture<List<TopicState>> describeTopics(Collection<String> topics) {
        return all(
                topics.stream()
                        .distinct()
                        .map(topic -> withTimeout(topic, lookups.lookUp(topic)))
                        .toList());
    }

    private CompletableFuture<List<TopicState>> requestTopics(Set<String> topics) {
        var options =
                new DescribeTopicsOptions()
                        .includeAuthorizedOperations(true)
                        .timeoutMs(REQUEST_TIMEOUT_MS);
        List<CompletableFuture<TopicState>> states =
                healthCheck
                        .admin()
                        .describeTopics(topics, options)
                        .topicNameValues()
                        .entrySet()
                        .stream()
                        .map(entry -> toState(entry.getKey(), entry.getValue()))
                        .toList();
        return all(states);
    }

    private static CompletableFuture<List<TopicState>> all(
            List<CompletableFuture<TopicState>> states) {
        return CompletableFuture.allOf(states.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> states.stream().map(CompletableFuture::join).toList());
    }

    /** Returns the topics that the link may see, or empty if no broker answers. Blocks. */
    Optional<Set<String>> listTopics() {
        var options = new ListTopicsOptions().listInternal(true).timeoutMs(REQUEST_TIMEOUT_MS);
        var answer = new CompletableFuture<Optional<Set<String>>>();
        healthCheck
                .admin()
                .listTopics(options)
                .names()
                .whenComplete((names, failure) -> answer.complete(Optional.ofNullable(names)));
        return answer.completeOnTimeout(Optional.empty(), REQUEST_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    private static CompletableFuture<TopicState> toState(
            String topic, KafkaFuture<TopicDescription> answer) {
        var state = new CompletableFuture<TopicState>();
        answer.whenComplete(
                (found, failure) ->
                        state.complete(
                                failure == null
                                        ? TopicState.of(found)
                                        : TopicState.of(topic, failure)));
        // An admin client whose thread has died does not even time out.
        return withTimeout(topic, state);
    }

    private static CompletableFuture<TopicState> withTimeout(
            String topic, CompletableFuture<TopicState> state) {
        return state.completeOnTimeout(
                TopicState.of(topic, new TimeoutException()),
                REQUEST_TIMEOUT_MS,
                TimeUnit.MILLISECONDS);
    }

    /** Returns the states of topics, or throws if no broker answers. Blocks. */
    List<TopicState> awaitTopics(Collection<String> topics) throws IOException {
        List<TopicState> states = describeTopics(topics).join();
        for (TopicState state : states) {
            Throwable failure = state.failure();
            if (failure != null && state.status() == TopicState.Status.UNKNOWN) {
                throw new IOException(describe(failure), failure);
            }
        }
        return states;
    }

    ConsumerGroup group(ConsumerSettings settings) {
        return new ConsumerGroup(this, healthCheck.admin(), settings);
    }

    List<Map<String, Object>> resetOffsets(ConsumerSettings settings, ConfigReader position)
            throws Exception {
        return new OffsetReset(healthCheck.admin(), settings, position).run();
    }

    Optional<String> currentError() {
        Optional<String> probeError = healthCheck.currentError();
        return responseLimit.recentError().or(() -> probeError);
    }

    @Override
    public void close() {
        producers.close();
        healthCheck.close();
        releaseCredentials();
    }

    private void releaseCredentials() {
        client.close();
        tokenUrl.ifPresent(TokenUrlAllowList::remove);
    }
}
