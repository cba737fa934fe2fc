package io.patchbay.itests.distribution;

import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Wamp;
import io.patchbay.itests.distribution.FaultCell.Fault;
import io.patchbay.itests.distribution.FaultCell.Message;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Both ends of the mapping of a {@link FaultCell}. This class is the WAMP publisher or callee, and
 * a subclass for each connector is the other end.
 */
abstract class FaultRoute implements AutoCloseable {
    /** The size limit with which a broker rejects the affected messages. */
    static final int SIZE_LIMIT = 4000;

    final FaultCell cell;
    final FaultFixture fixture;

    private final Map<Long, Integer> deliveries = new ConcurrentHashMap<>();
    private final AtomicLong deliveredRevision = new AtomicLong();
    private final Map<String, Client> callees = new HashMap<>();
    private final BlockingQueue<List<Object>> answers = new LinkedBlockingQueue<>();
    private Client publisher;
    private volatile boolean isFaulty;

    FaultRoute(FaultCell cell, FaultFixture fixture) {
        this.cell = cell;
        this.fixture = fixture;
    }

    /** Returns the connector's settings of the link. */
    abstract Map<String, Object> linkSettings();

    /** Returns the broker's topic for a message. The arguments may be expressions. */
    abstract String brokerTopic(String topic, String key);

    /** Returns the proxy through which the link connects if the fault is in the network. */
    abstract TcpProxy proxy();

    /** Begins or ends a fault of the broker. */
    abstract void setBrokerFaulty(boolean faulty) throws Exception;

    /** Writes a message to the broker, and waits for its acknowledgement. */
    void produce(Message message, byte[] value) throws Exception {
        throw new UnsupportedOperationException("the connector is outbound only");
    }

    /** Returns false if the fault also keeps the test from writing the message to the broker. */
    boolean canSend(Message message) {
        return true;
    }

    /** Asserts that the broker keeps messages for the mapping from now on. */
    void assertSubscribed() throws IOException {}

    /** Reads what has reached the broker, if that does not happen in the background. */
    void poll() throws Exception {}

    boolean reportsLag() {
        return false;
    }

    /** Creates what the mapping needs before it starts. */
    void prepare() throws Exception {
        connect();
    }

    String linkName() {
        return cell.name();
    }

    final Map<String, Object> link() {
        var link = new HashMap<>(linkSettings());
        link.put("name", linkName());
        link.put("connector", cell.connector());
        return link;
    }

    /** Returns a mapping that adds its revision to each message, so that an edit is observable. */
    final Map<String, Object> mapping(int revision) {
        var mapping = new HashMap<String, Object>();
        mapping.put("name", cell.name());
        mapping.put("link", linkName());
        mapping.put("meta", Map.of("revision", revision));
        mapping.put("retry", Map.of("min", "400ms", "max", "2s", "timeout", cell.retryTimeout()));
        if (cell.isOutbound()) {
            String key = "{{event.args |> nth(3)}}";
            mapping.put(
                    "match",
                    Map.of(
                            "realm",
                            "realm1",
                            "topic",
                            cell.name() + ".",
                            "options",
                            Map.of("match", "prefix")));
            mapping.put(
                    "action",
                    Map.of(
                            "topic", brokerTopic("{{event.args |> nth(2)}}", key),
                            "key", key,
                            "value", List.of("{{event.args |> head}}", revision)));
        } else {
            List<String> topics =
                    FaultCell.TOPICS.stream().map(topic -> brokerTopic(topic, "+")).toList();
            mapping.put("from", Map.of("topics", topics, "encoding", "json"));
            mapping.put(
                    "action",
                    Map.of(
                            "type",
                            "wamp_call",
                            "realm",
                            "realm1",
                            "procedure",
                            cell.name() + ".{{record.value.topic}}",
                            "args",
                            List.of("{{record.value}}", revision),
                            "options",
                            Map.of("timeout", timeoutMillis())));
        }
        return mapping;
    }

    final int timeoutMillis() {
        return cell.fault() == Fault.SLOW ? 1000 : 60_000;
    }

    final boolean isFaulty() {
        return isFaulty;
    }

    final void setFaulty(boolean faulty) throws Exception {
        isFaulty = faulty;
        if (cell.isAtCallee()) {
            updateCallees();
        } else if (!cell.isInNetwork()) {
            setBrokerFaulty(faulty);
        } else if (!faulty) {
            proxy().unblock();
            proxy().resume();
        } else if (cell.fault() == Fault.ABSENT) {
            proxy().block();
        } else {
            proxy().pause();
        }
    }

    /** Sends a message into the mapping, and waits for the acknowledgement. */
    final void send(Message message) throws Exception {
        boolean isLarge = message.affected() && cell.fault() == Fault.REJECTED && cell.isOutbound();
        Map<String, Object> value =
                Map.of(
                        "number", message.number(),
                        "topic", message.topic(),
                        "affected", message.affected(),
                        "padding", isLarge ? "x".repeat(SIZE_LIMIT) : "");
        if (cell.isOutbound()) {
            publish(
                    cell.name() + "." + message.topic(),
                    List.of(value, message.topic(), message.key()));
        } else {
            produce(message, Json.write(value));
        }
    }

    private void publish(String topic, List<Object> args) throws IOException, InterruptedException {
        publisher.request(Wamp.PUBLISH, Map.of("acknowledge", true), topic, args);
        List<Object> answer = answers.poll(2, TimeUnit.MINUTES);
        if (answer == null || (long) answer.getFirst() != Wamp.PUBLISHED) {
            // Not an AssertionError, which a polling caller would retry.
            throw new IllegalStateException("the router did not acknowledge an event: " + answer);
        }
    }

    /** Returns whether a receiver must fail for this output of the mapping. */
    final boolean mustFail(Object output) {
        return isFaulty && (boolean) Caller.dict(Caller.list(output).getFirst()).get("affected");
    }

    /** Records an output of the mapping as delivered. */
    final void accept(Object output) {
        List<Object> parts = Caller.list(output);
        deliveredRevision.accumulateAndGet(((Number) parts.getLast()).longValue(), Math::max);
        deliveries.merge(numberOf(parts.getFirst()), 1, Integer::sum);
    }

    final int deliveries(Message message) {
        return deliveries.getOrDefault(message.number(), 0);
    }

    final long deliveredRevision() {
        return deliveredRevision.get();
    }

    /** Connects the publisher or the callees to a router that has just started. */
    final void connect() throws IOException {
        callees.clear();
        if (cell.isOutbound()) {
            Client client = fixture.join();
            publisher = client;
            // Reading also answers the router's pings while the cell waits for the others.
            readInBackground(() -> answers.add(receive(client)));
        } else {
            updateCallees();
        }
    }

    private void updateCallees() throws IOException {
        for (String topic : FaultCell.TOPICS) {
            boolean isAbsent =
                    isFaulty
                            && cell.isAtCallee()
                            && cell.fault() == Fault.ABSENT
                            && FaultCell.KEYS.stream().allMatch(key -> cell.affects(topic, key, 0));
            if (isAbsent && callees.containsKey(topic)) {
                callees.remove(topic).close();
            } else if (!isAbsent && !callees.containsKey(topic)) {
                Client callee = fixture.join();
                callee.request(Wamp.REGISTER, Map.of(), cell.name() + "." + topic);
                callee.expect(Wamp.REGISTERED);
                callees.put(topic, callee);
                readInBackground(() -> answer(callee));
            }
        }
    }

    private static List<Object> receive(Client client) throws IOException {
        List<Object> message = client.receive();
        if (message == null) {
            throw new EOFException();
        }
        return message;
    }

    private void answer(Client callee) throws IOException {
        List<Object> call = receive(callee);

        if (!cell.isAtCallee() || !mustFail(call.get(4))) {
            accept(call.get(4));
            callee.send(Wamp.YIELD, call.get(1), Map.of());
        } else if (cell.fault() != Fault.SLOW) {
            String error =
                    switch (cell.fault()) {
                        case REJECTED -> "wamp.error.invalid_argument";
                        case REFUSED -> "wamp.error.not_authorized";
                        case ABSENT -> "wamp.error.unavailable";
                        default -> "com.example.error";
                    };
            callee.send(Wamp.ERROR, Wamp.INVOCATION, call.get(1), Map.of(), error);
        }
    }

    /** Reads and handles one message. */
    interface Read {
        void run() throws IOException;
    }

    /** Repeats a read until its connection is closed. */
    static void readInBackground(Read read) {
        Thread.ofPlatform()
                .daemon()
                .start(
                        () -> {
                            while (true) {
                                try {
                                    read.run();
                                } catch (SocketTimeoutException idle) {
                                    // Nothing arrives while the mapping is blocked.
                                } catch (IOException closed) {
                                    return;
                                }
                            }
                        });
    }

    /** Returns the number of the message that has this value. */
    static long numberOf(Object value) {
        return ((Number) Caller.dict(value).get("number")).longValue();
    }

    static Object parse(byte[] json) {
        try {
            return Json.read(json);
        } catch (InvalidJsonException e) {
            throw new AssertionError(e);
        }
    }
}
