package io.patchbay.bridge.mapping;

import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.SendSlots;
import io.patchbay.support.plugin.PluginException;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;

/**
 * Calls a connector's connection, sinks and sources through {@link ConnectorExecutor}s, so that a
 * connector that hangs holds no thread of the bridge. Thread-safe.
 */
public final class SupervisedConnection implements BrokerConnection {
    private static final Logger LOG = LoggerFactory.getLogger(SupervisedConnection.class);
    private static final int MAX_CACHED_TOPICS = 10_000;

    private final BrokerConnection connection;
    private final ConnectorExecutor linkExecutor;
    private final ConnectorExecutor statusExecutor;
    private final Map<String, Object> context;
    private final boolean hasUrlTopics;
    private final SendSlots slots;

    /** Retries reuse an executor, so that they do not each leave a stuck thread behind. */
    private final ConcurrentNavigableMap<String, ConnectorExecutor> executors =
            new ConcurrentSkipListMap<>();

    private final Map<Uri, String> topics = new ConcurrentHashMap<>();

    /** Must be called on the link's executor, because it calls the connection. */
    SupervisedConnection(
            String link,
            BrokerConnection connection,
            ConnectorExecutor linkExecutor,
            BooleanSupplier isShared) {
        this.connection = connection;
        this.linkExecutor = linkExecutor;
        this.statusExecutor = executor(link + "-status");
        this.context = connection.context();
        this.hasUrlTopics = connection.hasUrlTopics();
        this.slots = new SendSlots(connection.maxConcurrentSends(), isShared, System::nanoTime);
    }

    private ConnectorExecutor executor(String name) {
        return executors.computeIfAbsent(
                name,
                key -> {
                    var executor =
                            new ConnectorExecutor(
                                    name, linkExecutor.connector, linkExecutor.timeout);
                    executor.setSecrets(linkExecutor.secrets());
                    return executor;
                });
    }

    /** Describes a call to a sink or source of the mapping that hangs, if there is one. */
    Optional<String> overdueCall(String mapping) {
        return executors
                .subMap(mapping + "/", mapping + "/" + Character.MAX_VALUE)
                .values()
                .stream()
                .map(ConnectorExecutor::currentError)
                .filter(error -> !error.isEmpty())
                .findFirst();
    }

    /**
     * Creates a sink; see {@link BrokerConnection#sink}.
     *
     * @param role distinguishes the sinks of one mapping, each of which has its own executor
     * @param onSlot see {@link SendSlots#newShare}
     */
    public SupervisedSink openSink(
            RunningMapping mapping,
            String role,
            String name,
            ConfigReader options,
            boolean isAtMostOnce,
            Runnable onSlot)
            throws Exception {
        ConnectorExecutor executor = executor(mapping.spec().name() + "/" + role);
        BooleanSupplier isStopping = () -> !mapping.canUseLink();
        Callable<Sink> create =
                () -> {
                    Sink sink = connection.sink(name, options);
                    if (isAtMostOnce) {
                        sink.requireAtMostOnce();
                    }
                    return sink;
                };
        Callable<Sink> open = () -> executor.call("sink", isStopping, create);
        return new SupervisedSink(
                open, executor, isStopping, newFailureTimer(), slots.newShare(onSlot));
    }

    private FailureTimer newFailureTimer() {
        return new FailureTimer(linkExecutor.timeout, () -> currentError().isEmpty());
    }

    /**
     * Creates a source; see {@link BrokerConnection#source}.
     *
     * @param previous the options for {@link BrokerConnection#resumeSource}, if there are any
     */
    public Source openSource(
            RunningMapping mapping,
            int shard,
            ConfigReader options,
            @Nullable ConfigReader previous,
            RecordHandler handler)
            throws Exception {
        String name = mapping.spec().name();
        ConnectorExecutor executor = executor(name + "/" + shard);
        Callable<Source> open =
                () ->
                        previous == null
                                ? connection.source(name, shard, options, handler)
                                : connection.resumeSource(name, shard, options, previous, handler);
        return new SupervisedSource(
                executor.call("source", () -> !mapping.canUseLink(), open), executor);
    }

    /** See {@link BrokerConnection#drain}. */
    public Optional<Source> drain(
            RunningMapping mapping, int shard, ConfigReader options, RecordHandler handler)
            throws Exception {
        String name = mapping.spec().name();
        ConnectorExecutor executor = executor(name + "/" + shard);
        return executor.call(
                        "drain",
                        () -> !mapping.canUseLink(),
                        () -> connection.drain(name, shard, options, handler))
                .map(
                        source ->
                                new SupervisedSource(
                                        PluginGuard.guard(Source.class, source), executor));
    }

    /** See {@link BrokerConnection#release}. */
    public void release(RunningMapping mapping, int shard, ConfigReader options) throws Exception {
        String name = mapping.spec().name();
        Callable<Boolean> task =
                () -> {
                    connection.release(name, shard, options);
                    return true;
                };
        executor(name + "/" + shard).call("release", () -> !mapping.canUseLink(), task);
    }

    @Override
    public List<Map<String, Object>> resetOffsets(
            String mapping, ConfigReader options, ConfigReader position) throws Exception {
        return executor("/offsets")
                .call(
                        "resetOffsets",
                        () -> false,
                        () -> connection.resetOffsets(mapping, options, position));
    }

    @Override
    public Optional<String> currentError() {
        return errorOf(connection::currentError);
    }

    private Optional<String> errorOf(Callable<Optional<String>> currentError) {
        try {
            return statusExecutor
                    .query("currentError", currentError)
                    .map(linkExecutor.secrets()::apply);
        } catch (RuntimeException e) {
            return Optional.of(ErrorMessages.describe(e));
        }
    }

    @Override
    public Map<String, Object> context() {
        return context;
    }

    @Override
    public boolean hasUrlTopics() {
        return hasUrlTopics;
    }

    @Override
    public String topicOf(Uri uri) {
        if (!PluginGuard.isThirdParty(linkExecutor.connector)) {
            return connection.topicOf(uri); // saves a thread switch for each new topic
        }
        if (topics.size() >= MAX_CACHED_TOPICS) {
            topics.clear();
        }
        String topic = topics.get(uri);
        if (topic == null) {
            topic = queryTopic(uri);
            topics.put(uri, topic);
        }
        return topic;
    }

    private String queryTopic(Uri uri) {
        try {
            return statusExecutor.query("topicOf", () -> connection.topicOf(uri));
        } catch (ConnectorException e) {
            // An ordinary exception rejects this topic only, so that the event is dead-lettered.
            throw e.getCause() instanceof RuntimeException cause
                            && !(cause instanceof PluginException)
                    ? cause
                    : e;
        }
    }

    @Override
    public Uri uriOf(String topic) {
        return connection.uriOf(topic);
    }

    @Override
    public void close() {
        linkExecutor.close(connection);
        executors.values().forEach(ConnectorExecutor::interrupt);
    }

    /** Pauses and resumes asynchronously, because the callers hold locks or run on event loops. */
    private final class SupervisedSource implements Source {
        private final Source source;
        private final ConnectorExecutor executor;
        private final FailureTimer failureTimer = newFailureTimer();
        private volatile Optional<String> failure = Optional.empty();

        SupervisedSource(Source source, ConnectorExecutor executor) {
            this.source = source;
            this.executor = executor;
        }

        @Override
        public void pause() {
            submit("pause", source::pause);
        }

        @Override
        public void resume() {
            submit("resume", source::resume);
        }

        private void submit(String method, Runnable call) {
            executor.submit(method, Executors.callable(call))
                    .whenComplete(
                            (done, e) ->
                                    failure = Optional.ofNullable(e).map(ErrorMessages::describe));
        }

        @Override
        public long lag() {
            try {
                return statusExecutor.query("lag", source::lag);
            } catch (RuntimeException e) {
                PluginGuard.logFailure(
                        LOG, "Connector failed to report its lag", executor.connector, e);
                return 0;
            }
        }

        @Override
        public Optional<String> partialError() {
            return errorOf(source::partialError);
        }

        @Override
        public int maxWaitingRecords() {
            return statusExecutor.query("maxWaitingRecords", source::maxWaitingRecords);
        }

        @Override
        public boolean isDrained() {
            return statusExecutor.query("isDrained", source::isDrained);
        }

        /** Also detects a lasting error. Must be called periodically, by the mapping's task. */
        @Override
        public boolean hasFailed() {
            try {
                failureTimer.record(currentError().isPresent());
                return failure.isPresent()
                        || failureTimer.isExpired()
                        || statusExecutor.query("hasFailed", source::hasFailed);
            } catch (ConnectorException e) {
                return false; // currentError reports a status call that hangs
            }
        }

        @Override
        public Optional<String> currentError() {
            return failure.or(() -> errorOf(source::currentError));
        }

        @Override
        public void close() {
            executor.close(source);
        }
    }
}
