package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/**
 * Contract tests for a connector that has both a {@link Sink} and a {@link Source}. Records are
 * sent through the sink and read back through the source.
 */
public abstract class BidirectionalConnectorContract extends ConnectorContract {
    private static final int MAX_REDELIVERIES = 5;

    /** Returns the options of a source that consumes the given topic. */
    protected abstract Map<String, Object> sourceOptions(String topic);

    /**
     * Returns the options of a source for two topics, or empty (the default) if a source has only
     * one.
     */
    protected Optional<Map<String, Object>> sourceOptions(String first, String second) {
        return Optional.empty();
    }

    /**
     * Returns whether the broker tells a running source that it has lost a topic; {@code true} by
     * default.
     */
    protected boolean reportsLostTopics() {
        return true;
    }

    /** Opens a source on a new connection. The mapping name depends only on the topic. */
    @Override
    protected final Source consume(String topic, RecordHandler handler) throws Exception {
        ConfigReader options = ConfigReader.of(sourceOptions(topic));
        Source source = open(settings()).source("in-" + topic, 0, options, handler);
        assertThat(options.unusedKeys()).as("unread source options").isEmpty();
        return source;
    }

    private ConfigReader options(String topic) {
        return ConfigReader.of(sourceOptions(topic));
    }

    private Optional<String> stateId(Map<String, Object> settings, String topic) {
        return connector()
                .sourceStateId(
                        linkName, ConfigReader.of(settings), "in-" + topic, 0, options(topic));
    }

    @Test
    void resumesWithRecordsFromWhileItWasClosed() throws Exception {
        String topic = newTopic();
        var closed = new RecordingRecordHandler(true);
        var resumed = new RecordingRecordHandler(true);
        consume(topic, closed).close();
        deliver(openSink(settings()), topic, List.of("meanwhile"));

        closeAfterTest(
                open(settings())
                        .resumeSource("in-" + topic, 0, options(topic), options(topic), resumed));

        resumed.awaitPayload("meanwhile");
        assertThat(closed.records).isEmpty();
    }

    /** Otherwise a new address of the same broker would release state that is in use. */
    @Test
    void identifiesStateIndependentlyOfTheAddress() throws Exception {
        String topic = newTopic();

        assertThat(stateId(unavailableSettings(), topic)).isEqualTo(stateId(settings(), topic));
    }

    @Test
    void drainsAndReleasesStateRepeatably() throws Exception {
        String topic = newTopic();
        consume(topic, new RecordingRecordHandler(true)).close();
        Sink sink = openSink(settings());
        deliver(sink, topic, List.of("backlog"));

        drainAndRelease(topic).ifPresent(it -> assertThat(it).contains("backlog"));
        deliver(sink, topic, List.of("after the release"));

        drainAndRelease(topic).ifPresent(it -> assertThat(it).isEmpty());
    }

    /** Returns the drained payloads, or empty if the connector has nothing to drain. */
    private Optional<List<String>> drainAndRelease(String topic) throws Exception {
        BrokerConnection connection = open(settings());
        var handler = new RecordingRecordHandler(true);
        Optional<Source> draining = connection.drain("in-" + topic, 0, options(topic), handler);
        if (draining.isPresent()) {
            try (Source source = draining.get()) {
                assertThat(stateId(settings(), topic)).as("the ID of the state").isPresent();
                eventually(() -> assertThat(source.isDrained()).as("isDrained").isTrue());
            }
        }
        connection.release("in-" + topic, 0, options(topic));
        return draining.map(source -> handler.payloads());
    }

    @Test
    void convertsTopicsInBothDirections() throws Exception {
        BrokerConnection connection = open(settings());
        Uri uri = Uri.of("com.example.order_created");

        assertThat(connection.uriOf(connection.topicOf(uri))).isEqualTo(uri);
    }

    @Test
    void consumesAfterResume() throws Exception {
        String topic = newTopic();
        var handler = new RecordingRecordHandler(true);
        Source source = closeAfterTest(consume(topic, handler));

        source.pause();
        deliver(openSink(settings()), topic, List.of("sent while paused"));
        source.resume();

        handler.awaitPayload("sent while paused");
        assertThat(handler.records.getFirst().topic()).isEqualTo(topic);
    }

    @Test
    void redeliversOnlyUnacknowledgedRecord() throws Exception {
        String topic = newTopic();
        consume(topic, new RecordingRecordHandler(true)).close(); // Creates a subscription.
        deliver(openSink(settings()), topic, List.of("first", "second"));

        assertThat(consumeAndFailSecond(topic)).startsWith("first");

        // An acknowledgement can be lost when a source closes, but not every time.
        for (int i = 0; i < MAX_REDELIVERIES; i++) {
            if (!consumeAndFailSecond(topic).contains("first")) {
                return;
            }
        }
        throw new AssertionError("the source does not acknowledge records to the broker");
    }

    /** Runs a source until it delivers "second", and returns the payloads that it delivered. */
    private List<String> consumeAndFailSecond(String topic) throws Exception {
        var handler = new RecordingRecordHandler(false);
        Source source = consume(topic, handler);
        try {
            int index = 0;
            while (!handler.awaitRecords(index + 1).payloads().get(index).equals("second")) {
                handler.acks.get(index++).complete(null);
            }
            handler.acks.get(index).completeExceptionally(new CancellationException("stopping"));
        } finally {
            source.close();
        }
        return handler.payloads();
    }

    @Test
    void consumesOtherTopicsWhileOneIsRefused() throws Exception {
        checkSourceFault(Fault.TOPIC_REFUSED);
    }

    @Test
    void consumesOtherTopicsWhileOneIsAbsent() throws Exception {
        checkSourceFault(Fault.TOPIC_ABSENT);
    }

    private void checkSourceFault(Fault fault) throws Exception {
        String faulty = newTopic();
        String healthy = newTopic();
        Optional<ConfigReader> options = sourceOptions(faulty, healthy).map(ConfigReader::of);
        if (options.isEmpty()) {
            return;
        }
        var handler = new RecordingRecordHandler(true);
        BrokerConnection connection = open(settings());
        Sink sink = openSink(settings());
        AutoCloseable end;
        try (Source source = connection.source("in-" + healthy, 0, options.get(), handler)) {
            deliver(sink, healthy, List.of("before"));
            handler.awaitPayload("before");
            Optional<AutoCloseable> injected = inject(fault, faulty);
            if (injected.isEmpty()) {
                return;
            }
            end = injected.get();
            if (reportsLostTopics()) {
                awaitPartialError(source, faulty);
            }
            deliver(sink, healthy, List.of("in use"));
            handler.awaitPayload("in use");
        }

        Source reopened;
        try (end) {
            reopened =
                    closeAfterTest(
                            connection.resumeSource(
                                    "in-" + healthy, 0, options.get(), options.get(), handler));
            awaitPartialError(reopened, faulty);
            deliver(sink, healthy, List.of("reopened"));
            handler.awaitPayload("reopened");
        }

        eventually(() -> assertThat(reopened.partialError().or(reopened::currentError)).isEmpty());
        sendUntil(sink, record(faulty, "returned".getBytes(UTF_8)), SendResult.ACCEPTED::equals);
        handler.awaitPayload("returned");
    }

    private static void awaitPartialError(Source source, String topic) throws InterruptedException {
        eventually(
                () -> {
                    assertThat(source.partialError().orElse("")).as("partialError").contains(topic);
                    assertThat(source.currentError()).as("currentError").isEmpty();
                });
    }
}
