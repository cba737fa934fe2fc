package io.patchbay.itests.chaos;

import static io.patchbay.itests.chaos.Ledger.GAP;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.itests.chaos.Ledger.Kind;
import io.patchbay.itests.chaos.Ledger.Write;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.itests.distribution.RouterProcess;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;

/**
 * Writes numbered history events, bridged events, retained events and records on every node, and
 * reads them back. It is also the destination of the bridge.
 */
final class StorageWorkload implements AutoCloseable {
    static final String HISTORY_PREFIX = "com.chaos.history.";
    static final String MAPPING = "outbound";

    private static final String QUEUE_TOPIC = "com.chaos.queued";
    private static final String RETAINED_PREFIX = "com.chaos.kept.";
    private static final String USER_PREFIX = "numbered";
    private static final int USERS_PER_PAGE = 1000;
    private static final String PADDING = "x".repeat(200);
    private static final int HISTORY_TOPICS = 4;

    /** Few enough for the answers to fit into the socket buffers. */
    private static final int SUBSCRIPTIONS_PER_SESSION = 500;

    /** Stands for an event whose content has changed; no write has this ID. */
    private static final long CORRUPT = 0;

    private final Ledger ledger;
    private final Queue<String> retainedTopics = new ConcurrentLinkedQueue<>();
    private final HttpServer destination;
    private final Set<Long> delivered = ConcurrentHashMap.newKeySet();

    /** Writes share this lock, and {@link #pauseWrites} excludes them. */
    private final ReadWriteLock writing = new ReentrantReadWriteLock(true);

    private volatile boolean isDestinationUp;
    private List<InetSocketAddress> nodes;
    private String start;
    private Reader roamingReader;

    StorageWorkload(String ip, Ledger ledger) throws IOException {
        this.ledger = ledger;
        destination = HttpServer.create(new InetSocketAddress(ip, 0), 0);
        destination.createContext("/", this::receive);
        destination.start();
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            boolean accepts = isDestinationUp;
            if (accepts) {
                delivered.add(idOf(body.replace("\"", "")));
            }
            exchange.sendResponseHeaders(accepts ? 204 : 503, -1);
        }
    }

    private static long idOf(String payload) {
        return payload.matches("\\d+" + PADDING)
                ? Long.parseLong(payload.replace(PADDING, ""))
                : CORRUPT;
    }

    void setDestinationUp(boolean isUp) {
        isDestinationUp = isUp;
    }

    /** Declares the history rule and the mapping on a node that has not started. */
    void configure(RouterProcess router) throws IOException {
        String rule =
                "\"history\": [{\"uri\": \"%s\", \"match\": \"prefix\", \"is_durable\": true}], "
                        .formatted(HISTORY_PREFIX);
        router.withConfig(
                "realms.json",
                Files.readString(router.etc("realms.json"))
                        .replace("\"users\"", rule + "\"users\""));
        InetSocketAddress address = destination.getAddress();
        router.withConfig(
                "bridges.json",
                """
                {"id": "chaos", "links": [{"name": "hook", "connector": "http", "url": "http://%s:%d/"}],
                  "mappings": [{"name": "%s", "link": "hook",
                    "match": {"realm": "realm1", "topic": "%s"},
                    "action": {"value": "{{event.args |> head}}"},
                    "queue": {"copies": 2}, "retry": {"max": "1s"}}]}
                """
                        .formatted(
                                address.getHostString(), address.getPort(), MAPPING, QUEUE_TOPIC));
    }

    void start(List<InetSocketAddress> addresses, Workers workers) {
        nodes = addresses;
        Caller.Response first =
                RouterProcess.eventually()
                        .until(() -> readLatest(0), response -> response.error() == null);
        start = (String) Caller.dict(first.args().getFirst()).get("position");
        roamingReader = new Reader(HISTORY_PREFIX);
        workers.start(
                Duration.ofMillis(300),
                () -> roamingReader.catchUp(ThreadLocalRandom.current().nextInt(nodes.size())));
        for (Kind kind : Kind.values()) {
            Duration pause = Duration.ofMillis(kind == Kind.HISTORY ? 100 : 500);
            IntStream.range(0, nodes.size())
                    .forEach(node -> workers.start(pause, () -> write(kind, node)));
        }
    }

    private Client join(int node) throws IOException {
        return Client.join(
                (port, format) -> RawSocketClientConnection.connect(nodes.get(node), format),
                0,
                Format.JSON);
    }

    private Caller.Response call(int node, String procedure, List<?> args, Map<String, ?> kwargs)
            throws IOException {
        try (var connection = RawSocketClientConnection.connect(nodes.get(node), Format.JSON)) {
            return Caller.join(connection, "realm1", "boss").call(procedure, args, kwargs);
        }
    }

    private static Object resultOf(Caller.Response response) throws IOException {
        if (response.error() != null || response.args().isEmpty()) {
            throw new IOException(response.toString());
        }
        return response.args().getFirst();
    }

    Caller.Response readLatest(int node) throws IOException {
        return call(node, "wamp.history.read", List.of(HISTORY_PREFIX), Map.of("match", "prefix"));
    }

    /** Waits for the writes in progress, and holds back others until the result is closed. */
    Closeable pauseWrites() {
        writing.writeLock().lock();
        return writing.writeLock()::unlock;
    }

    private void write(Kind kind, int node) throws IOException {
        writing.readLock().lock();
        try {
            send(kind, node);
        } finally {
            writing.readLock().unlock();
        }
    }

    private void send(Kind kind, int node) throws IOException {
        Write write = ledger.begin(kind, node);
        switch (kind) {
            case HISTORY -> publish(write, topicOf(write.id()));
            case QUEUE -> publish(write, QUEUE_TOPIC);
            case RETAINED -> publish(write, addRetainedTopic(write.id()));
            case RECORD ->
                    resultOf(
                            call(
                                    node,
                                    "bondy.user.add",
                                    List.of(Map.of("username", USER_PREFIX + write.id())),
                                    Map.of()));
        }
        ledger.acknowledge(write);
    }

    private static String topicOf(long id) {
        return HISTORY_PREFIX + id % HISTORY_TOPICS;
    }

    private void publish(Write write, String topic) throws IOException {
        try (Client client = join(write.node())) {
            client.request(
                    Wamp.PUBLISH,
                    Map.of("acknowledge", true, "retain", write.kind() == Kind.RETAINED),
                    topic,
                    List.of(write.id() + PADDING));
            client.expect(Wamp.PUBLISHED);
        }
    }

    /**
     * Reads the history from before its first event, and continues with what remains after a gap.
     */
    private final class Reader {
        private static final int MAX_CALLS = 1000;

        private final String topic;
        private final List<Long> received = new ArrayList<>();
        private String position = start;

        Reader(String topic) {
            this.topic = topic;
        }

        synchronized List<Long> catchUp(int node) throws IOException {
            String match = topic.equals(HISTORY_PREFIX) ? "prefix" : "exact";
            for (int i = 0; i < MAX_CALLS; i++) {
                Caller.Response response =
                        call(
                                node,
                                "wamp.history.read",
                                List.of(topic),
                                Map.of("match", match, "after", position, "wait", 0));
                if ("wamp.error.history_gap".equals(response.error())) {
                    received.add(GAP);
                    position = (String) response.kwargs().get("oldest");
                    continue;
                }
                Map<String, Object> page = Caller.dict(resultOf(response));
                for (Object event : Caller.list(page.get("events"))) {
                    received.add(
                            idOf((String) Caller.list(Caller.dict(event).get("args")).getFirst()));
                }
                if (page.get("more").equals(true) && page.get("position").equals(position)) {
                    break;
                }
                position = (String) page.get("position");
                if (page.get("more").equals(false)) {
                    return List.copyOf(received);
                }
            }
            throw new IOException("a reader does not reach the end of the history on n" + node);
        }
    }

    private String addRetainedTopic(long id) {
        retainedTopics.add(RETAINED_PREFIX + id);
        return RETAINED_PREFIX + id;
    }

    private Set<Long> readRetained(int node) throws IOException {
        var found = new HashSet<Long>();
        List<String> topics = List.copyOf(retainedTopics);
        for (int i = 0; i < topics.size(); i += SUBSCRIPTIONS_PER_SESSION) {
            found.addAll(
                    readRetained(
                            node,
                            topics.subList(
                                    i, Math.min(topics.size(), i + SUBSCRIPTIONS_PER_SESSION))));
        }
        return found;
    }

    /**
     * Unlike those of a pattern, a topic's retained event precedes the answer to the next request.
     */
    private Set<Long> readRetained(int node, List<String> topics) throws IOException {
        try (Client client = join(node)) {
            for (String topic : topics) {
                client.request(Wamp.SUBSCRIBE, Map.of("get_retained", true), topic);
            }
            client.request(Wamp.UNSUBSCRIBE, client.expect(Wamp.SUBSCRIBED).get(2));
            var found = new HashSet<Long>();
            for (List<Object> message = client.receive();
                    message != null
                            && List.of(Wamp.EVENT, Wamp.SUBSCRIBED).contains(message.getFirst());
                    message = client.receive()) {
                if (message.getFirst().equals(Wamp.EVENT)
                        && Caller.dict(message.get(3)).containsKey("retained")) {
                    found.add(idOf((String) Caller.list(message.get(4)).getFirst()));
                }
            }
            return found;
        }
    }

    private Set<Long> readRecords(int node) throws IOException {
        var ids = new HashSet<Long>();
        String last = USER_PREFIX; // the other users sort before it
        while (true) {
            var range = Map.of("after", last, "limit", USERS_PER_PAGE);
            List<?> page = Caller.list(resultOf(call(node, "bondy.user.list", List.of(), range)));
            if (page.isEmpty()) {
                return ids;
            }
            for (Object user : page) {
                last = (String) Caller.dict(user).get("username");
                ids.add(Long.valueOf(last.substring(USER_PREFIX.length())));
            }
        }
    }

    /**
     * Reads the writes of a kind everywhere, and returns the violations.
     *
     * @param isDamageReported whether a node has reported damage to a queue
     */
    List<String> check(Kind kind, List<Write> expected, boolean isDamageReported)
            throws IOException {
        if (kind == Kind.QUEUE) {
            return ledger.check(expected, Set.copyOf(delivered), any -> isDamageReported);
        }
        var violations = new TreeMap<String, List<String>>();
        var held = new ArrayList<Set<Long>>();
        for (int node = 0; node < nodes.size(); node++) {
            if (kind == Kind.HISTORY) {
                List<Long> received = new Reader(HISTORY_PREFIX).catchUp(node);
                held.add(Set.copyOf(received));
                violations.put("n" + node, ledger.checkHistory(expected, received));
                // The reader of one topic depends on the index.
                String topic = topicOf(node);
                List<Write> ofTopic =
                        expected.stream()
                                .filter(write -> topicOf(write.id()).equals(topic))
                                .toList();
                violations.put(
                        "one topic on n" + node,
                        ledger.checkHistory(ofTopic, new Reader(topic).catchUp(node)));
            } else {
                held.add(kind == Kind.RETAINED ? readRetained(node) : readRecords(node));
                violations.put("n" + node, ledger.check(expected, held.getLast(), any -> false));
            }
        }
        if (kind == Kind.HISTORY) {
            violations.put(
                    "roaming reader", ledger.checkHistory(expected, roamingReader.catchUp(0)));
        }
        violations.put("cluster", ledger.checkAgreement(expected, held));
        violations.values().removeIf(List::isEmpty);
        return violations.entrySet().stream().map(Object::toString).toList();
    }

    @Override
    public void close() {
        destination.stop(0);
    }
}
