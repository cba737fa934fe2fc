package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.SendResult.Kind;
import io.patchbay.api.bridge.SettingTypes;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import javax.management.MBeanServer;

/**
 * Contract tests for a {@link BridgeConnector} that has a {@link Sink}. The connector's test class
 * extends this class and provides a running broker. If the connector also has a source, extend
 * {@link BidirectionalConnectorContract} instead.
 */
@Timeout(180)
public abstract class ConnectorContract {
    private static final int MAX_ATTEMPTS = 100;
    private static final long RETRY_DELAY_MS = 100;
    private static final long FAULT_DURATION_MS = 500;
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(90);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    final String linkName = uniqueName();

    /** A fault that {@link #inject} causes at the broker. */
    protected enum Fault {
        /** The broker denies access to one topic. */
        TOPIC_REFUSED,

        /** One topic does not exist. */
        TOPIC_ABSENT,

        /** The broker is out of service, but keeps its data. */
        BROKER_ABSENT,

        /** The broker accepts connections, but processes nothing until the fault ends. */
        BROKER_SLOW
    }

    /** Returns the connector under test. */
    protected abstract BridgeConnector connector();

    /** Returns the link settings for the running broker. */
    protected abstract Map<String, Object> settings();

    /** Returns link settings that the connector must reject. */
    protected abstract Map<String, Object> invalidSettings();

    /** Returns valid link settings for a broker that is currently unavailable. */
    protected abstract Map<String, Object> unavailableSettings() throws Exception;

    /**
     * Passes the records that the broker receives on a topic to the handler, in order, until the
     * result is closed. The tests check their payloads and headers.
     */
    protected abstract AutoCloseable consume(String topic, RecordHandler handler) throws Exception;

    /** Returns the options for every sink; none by default. */
    protected Map<String, Object> sinkOptions() {
        return Map.of();
    }

    /** Returns a new, empty topic. Override this method if topics must be created on the broker. */
    protected String newTopic() throws Exception {
        return uniqueName();
    }

    /** Returns whether the broker's protocol has headers; {@code true} by default. */
    protected boolean supportsHeaders() {
        return true;
    }

    /**
     * Returns the link settings for a broker on a port of 127.0.0.1, or empty (the default) if the
     * connector does not use TCP.
     */
    protected Optional<Map<String, Object>> settingsForPort(int port) {
        return Optional.empty();
    }

    /**
     * Returns a payload that the broker never accepts, or empty (the default) to omit that test.
     */
    protected Optional<byte[]> rejectedPayload() {
        return Optional.empty();
    }

    /**
     * Causes a fault for the connections made with {@link #settings}, and returns once it is in
     * effect.
     *
     * @param topic a topic from {@link #newTopic}, which a fault of the whole broker ignores
     * @return a handle whose {@code close} ends the fault, or empty (the default) to omit its tests
     */
    protected Optional<AutoCloseable> inject(Fault fault, String topic) throws Exception {
        return Optional.empty();
    }

    /** Opens a connection that is closed after the test. */
    protected final BrokerConnection open(Map<String, Object> settings) throws Exception {
        return closeAfterTest(connector().open(linkName, ConfigReader.of(settings)));
    }

    /** Opens a sink on a new connection. Both are closed after the test. */
    protected final Sink openSink(Map<String, Object> settings) throws Exception {
        return closeAfterTest(open(settings).sink(uniqueName(), ConfigReader.of(sinkOptions())));
    }

    /** Registers a resource to be closed after the test, in reverse order of registration. */
    protected final <T extends AutoCloseable> T closeAfterTest(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Returns an outbound record with a unique ID, a constant key and a loop detection header. */
    protected static BridgeRecord record(String topic, byte[] payload) {
        var headers = List.of(RecordHeader.of("x-bridge-path", "origin"));
        return new BridgeRecord(
                uniqueName(),
                topic,
                "key".getBytes(UTF_8),
                headers,
                payload,
                null,
                1_700_000_000_000L,
                Dict.EMPTY);
    }

    /** Sends text records with {@link #deliver(Sink, List)}. */
    protected static void deliver(Sink sink, String topic, List<String> texts) throws Exception {
        deliver(sink, texts.stream().map(text -> record(topic, text.getBytes(UTF_8))).toList());
    }

    /**
     * Sends records of one topic and key as the bridge does: pipelined if the sink supports it, and
     * with retries from the first failed record. Fails unless all are eventually accepted.
     */
    protected static void deliver(Sink sink, List<BridgeRecord> records) throws Exception {
        int next = 0;
        int failures = 0;
        while (next < records.size()) {
            int end = sink.supportsPipelining() ? records.size() : next + 1;
            List<SendResult> results = send(sink, records.subList(next, end));
            int accepted = (int) results.stream().takeWhile(SendResult.ACCEPTED::equals).count();
            next += accepted;
            if (next < end) {
                assertThat(results.subList(accepted, results.size()))
                        .as("results from the first failed record on")
                        .allMatch(ConnectorContract::isTransient);
                assertThat(++failures).as("failed attempts: %s", results).isLessThan(MAX_ATTEMPTS);
                Thread.sleep(RETRY_DELAY_MS);
            }
        }
    }

    /** Sends one batch and waits for the results. Exceptions count as retriable failures. */
    protected static List<SendResult> send(Sink sink, List<BridgeRecord> batch) throws Exception {
        var stages = new ArrayList<CompletableFuture<SendResult>>();
        for (BridgeRecord record : batch) {
            stages.add(
                    CompletableFuture.completedFuture(record)
                            .thenCompose(sink::send)
                            .exceptionally(failure -> SendResult.failed(failure.toString())));
        }
        sink.flush();
        var results = new ArrayList<SendResult>();
        for (var stage : stages) {
            results.add(awaitResult(sink, stage));
        }
        return results;
    }

    /** Repeats an assertion until it holds, and fails with it after a timeout. */
    static void eventually(Runnable assertion) throws InterruptedException {
        long deadline = System.nanoTime() + WAIT_TIMEOUT.toNanos();
        while (true) {
            try {
                assertion.run();
                return;
            } catch (AssertionError e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                Thread.sleep(RETRY_DELAY_MS);
            }
        }
    }

    /** Passes a record through a sink to a consumer. Both are closed after the test. */
    private void roundTrip(Sink sink, String topic) throws Exception {
        var handler = new RecordingRecordHandler(true);
        closeAfterTest(consume(topic, handler));
        deliver(sink, topic, List.of("record"));
        handler.awaitRecords(1);
    }

    private static String uniqueName() {
        return "test-" + UUID.randomUUID();
    }

    @AfterEach
    void closeResources() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    private void validate(ConfigReader settings) {
        SettingsBinder.bind(connector().settingTypes().link(), settings);
        connector().validateSettings(settings);
    }

    @Test
    void describesEverySetting() {
        SettingTypes types = connector().settingTypes();

        for (Class<?> type : List.of(types.link(), types.sink(), types.source())) {
            assertThat(SettingsBinder.keys(type))
                    .allSatisfy(
                            key ->
                                    assertThat(key.description())
                                            .as(key.setting().key())
                                            .matches("(?s)\\S.*"));
        }
    }

    @Test
    void readsExactlyTheKnownSettings() throws Exception {
        var settings = new HashMap<>(settings());
        settings.put("misspelled", "value");
        ConfigReader validated = ConfigReader.of(settings);
        ConfigReader opened = ConfigReader.of(settings);

        validate(validated);
        connector().open(uniqueName(), opened).close();

        assertThat(validated.unusedKeys())
                .as("the record of the link")
                .containsExactly("/misspelled");
        assertThat(opened.unusedKeys()).as("open").containsExactly("/misspelled");
    }

    @Test
    void rejectsInvalidSettings() {
        assertThatThrownBy(() -> validate(ConfigReader.of(invalidSettings())))
                .isInstanceOf(ConfigException.class);
        assertThatThrownBy(() -> open(invalidSettings())).isInstanceOf(ConfigException.class);
    }

    @Test
    void deliversBinaryPayloadAndHeaders() throws Exception {
        String topic = newTopic();
        var handler = new RecordingRecordHandler(true);
        closeAfterTest(consume(topic, handler));
        byte[] payload = new byte[10_000];
        new Random(1).nextBytes(payload);
        BridgeRecord sent = record(topic, payload);

        deliver(openSink(settings()), List.of(sent));

        BridgeRecord received = handler.awaitRecords(1).records.getFirst();
        assertThat(received.payload()).isEqualTo(payload);
        if (supportsHeaders()) {
            assertThat(received.headers()).containsAll(sent.headers());
        }
    }

    @Test
    void preservesOrderOfRecordsWithSameKey() throws Exception {
        String topic = newTopic();
        var handler = new RecordingRecordHandler(true);
        closeAfterTest(consume(topic, handler));
        List<String> texts = IntStream.range(0, 30).mapToObj(Integer::toString).toList();

        deliver(openSink(settings()), topic, texts);

        handler.awaitPayload(texts.getLast());
        assertThat(handler.payloads().stream().distinct()).containsExactlyElementsOf(texts);
    }

    /** Publishers can choose a topic. Retrying an invalid one would block its queue for good. */
    @Test
    void settlesRecordWithHostileTopicAndContinues() throws Exception {
        Sink sink = openSink(settings());
        BridgeRecord hostile = record("../../a b/#?+\0\r\n", new byte[1]);

        for (int i = 0; isTransient(send(sink, List.of(hostile)).getFirst()); i++) {
            assertThat(i).as("retries of the hostile topic").isLessThan(MAX_ATTEMPTS);
            Thread.sleep(RETRY_DELAY_MS);
        }

        roundTrip(sink, newTopic());
    }

    /** Either would keep the classes of a replaced bundle in memory. */
    @Test
    void leavesNoThreadsOrMBeansAfterClose() throws Exception {
        roundTrip(
                openSink(settings()),
                newTopic()); // starts the shared threads of the JDK and the test
        String topic = newTopic();
        var group = new ThreadGroup(linkName);
        var use =
                new FutureTask<>(
                        () -> {
                            roundTrip(openSink(settings()), topic);
                            return true;
                        });
        new Thread(group, use).start();
        use.get();

        closeResources();

        MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
        eventually(
                () -> {
                    assertThat(Thread.getAllStackTraces().keySet())
                            .filteredOn(thread -> group.parentOf(thread.getThreadGroup()))
                            .filteredOn(thread -> !(thread instanceof ForkJoinWorkerThread))
                            .isEmpty();
                    assertThat(beans.queryNames(null, null))
                            .noneMatch(name -> name.toString().contains(linkName));
                });
    }

    /** The first bytes of the answer are a huge length in most binary protocols. */
    @Test
    void requestsRetryIfPeerSpeaksAnotherProtocol() throws Exception {
        var server = closeAfterTest(new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1")));
        Optional<Map<String, Object>> settings = settingsForPort(server.getLocalPort());
        if (settings.isPresent()) {
            Thread.ofVirtual().start(() -> answerWithGarbage(server));
            assertSendFails(settings.get(), ConnectorContract::isTransient);
        }
    }

    private static void answerWithGarbage(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                if (client.getInputStream().read() >= 0) {
                    client.getOutputStream().write(HexFormat.of().parseHex("7fffffff7f0d0a0d0a"));
                    client.shutdownOutput();
                    client.getInputStream().transferTo(OutputStream.nullOutputStream());
                }
            } catch (IOException e) {
                // The connector or the test has closed the socket.
            }
        }
    }

    /** Accepting would lose the record, and any other failure could make it a dead letter. */
    @Test
    void requestsRetryWhileBrokerIsUnavailable() throws Exception {
        assertSendFails(unavailableSettings(), result -> is(result, Kind.UNAVAILABLE));
    }

    private void assertSendFails(Map<String, Object> settings, Predicate<SendResult> expected)
            throws Exception {
        Sink sink;
        try {
            sink = openSink(settings);
        } catch (Exception e) {
            assertThat(e).as("a transient failure").isNotInstanceOf(ConfigException.class);
            return;
        }

        assertThat(send(sink, List.of(record(newTopic(), new byte[1])))).allMatch(expected);
    }

    @Test
    void rejectsOneRecordAndDeliversTheOthers() throws Exception {
        Optional<byte[]> payload = rejectedPayload();
        if (payload.isEmpty()) {
            return;
        }
        String topic = newTopic();
        var handler = new RecordingRecordHandler(true);
        closeAfterTest(consume(topic, handler));
        Sink sink = openSink(settings());

        deliver(sink, topic, List.of("before"));
        sendUntil(sink, record(topic, payload.get()), result -> is(result, Kind.INVALID));
        deliver(sink, topic, List.of("after"));

        handler.awaitPayload("after");
        assertThat(handler.payloads()).containsExactly("before", "after");
    }

    @Test
    void sendsToOtherTopicsWhileOneIsRefused() throws Exception {
        checkTopicFault(Fault.TOPIC_REFUSED);
    }

    @Test
    void sendsToOtherTopicsWhileOneIsAbsent() throws Exception {
        checkTopicFault(Fault.TOPIC_ABSENT);
    }

    private void checkTopicFault(Fault fault) throws Exception {
        String faulty = newTopic();
        String healthy = newTopic();
        Sink sink = openSink(settings());
        send(sink, List.of(record(faulty, new byte[1]))); // lets the client cache the topic
        Optional<AutoCloseable> injected = inject(fault, faulty);
        if (injected.isEmpty()) {
            return;
        }
        AutoCloseable end = injected.get();
        BridgeRecord kept = record(faulty, "kept".getBytes(UTF_8));
        try (end) {
            var handler = new RecordingRecordHandler(true);
            closeAfterTest(consume(healthy, handler));
            assertRefusesOnly(sink, kept, record(healthy, "in use".getBytes(UTF_8)));
            assertRefusesOnly(
                    openSink(settings()), kept, record(healthy, "reopened".getBytes(UTF_8)));
            handler.awaitPayload("reopened");
            assertThat(handler.payloads()).containsExactly("in use", "reopened");
        }

        var recovered = new RecordingRecordHandler(true);
        closeAfterTest(consume(faulty, recovered));
        sendUntil(sink, kept, SendResult.ACCEPTED::equals);
        recovered.awaitPayload("kept");
    }

    private static void assertRefusesOnly(Sink sink, BridgeRecord refused, BridgeRecord other)
            throws Exception {
        sendUntil(sink, refused, ConnectorContract::isRefused);

        List<SendResult> results = send(sink, List.of(refused, other));

        assertThat(results.getFirst()).matches(ConnectorContract::isRefused, "refused");
        assertThat(results.getLast())
                .as("the result for another topic")
                .isEqualTo(SendResult.ACCEPTED);
    }

    @Test
    void losesNothingWhileBrokerIsAbsent() throws Exception {
        checkBrokerFault(Fault.BROKER_ABSENT);
    }

    @Test
    void losesNothingWhileBrokerIsSlow() throws Exception {
        checkBrokerFault(Fault.BROKER_SLOW);
    }

    private void checkBrokerFault(Fault fault) throws Exception {
        String topic = newTopic();
        var handler = new RecordingRecordHandler(true);
        closeAfterTest(consume(topic, handler));
        Sink sink = openSink(settings());
        deliver(sink, topic, List.of("0"));
        Optional<AutoCloseable> injected = inject(fault, topic);
        if (injected.isEmpty()) {
            return;
        }
        var delivery =
                new FutureTask<>(
                        () -> {
                            deliver(sink, topic, List.of("1", "2", "3"));
                            return true;
                        });
        AutoCloseable end = injected.get();
        try (end) {
            Thread.ofPlatform().daemon().start(delivery);
            assertThatThrownBy(
                            () -> delivery.get(FAULT_DURATION_MS, TimeUnit.MILLISECONDS),
                            "the sink must neither accept nor reject records during the fault")
                    .isInstanceOf(TimeoutException.class);
        }

        delivery.get();
        handler.awaitPayload("3");
        assertThat(handler.payloads().stream().distinct()).containsExactly("0", "1", "2", "3");
    }

    /**
     * Retries a record until it has the expected result. Fails if it is accepted or rejected
     * instead.
     */
    static void sendUntil(Sink sink, BridgeRecord record, Predicate<SendResult> expected)
            throws Exception {
        for (int attempt = 0; ; attempt++) {
            SendResult result = send(sink, List.of(record)).getFirst();
            if (expected.test(result)) {
                return;
            }
            assertThat(result)
                    .matches(it -> isTransient(it) || isRefused(it), "a failure that is retried");
            assertThat(attempt).as("attempts that ended with %s", result).isLessThan(MAX_ATTEMPTS);
            Thread.sleep(RETRY_DELAY_MS);
        }
    }

    /** Waits for a result, and checks the sink's health while it is overdue, as the bridge does. */
    private static SendResult awaitResult(Sink sink, CompletableFuture<SendResult> result)
            throws Exception {
        while (true) {
            try {
                return result.get(1, TimeUnit.SECONDS);
            } catch (TimeoutException e) {
                sink.checkHealth();
            }
        }
    }

    private static boolean is(SendResult result, Kind kind) {
        return result instanceof SendResult.Failure failure && failure.kind() == kind;
    }

    private static boolean isTransient(SendResult result) {
        return result instanceof SendResult.Failure
                && !is(result, Kind.INVALID)
                && !isRefused(result);
    }

    private static boolean isRefused(SendResult result) {
        return result instanceof SendResult.Failure failure && failure.isRefused();
    }
}
