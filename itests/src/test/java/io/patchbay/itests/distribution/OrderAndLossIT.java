package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/**
 * Checks WAMP's order, and that nothing is lost, while clients come and go at random beside a realm
 * that keeps the event loops busy.
 */
class OrderAndLossIT {
    private static final String REALM =
            """
            {"uri": "%s", "authmethods": ["anonymous"],
             "sources": [{"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"}],
             "grants": [{"roles": ["anonymous"], "uri": "", "match": "prefix",
               "permissions": ["wamp.publish", "wamp.subscribe", "wamp.call", "wamp.register", "wamp.unregister"]}]}
            """;
    private static final long SEED = Long.getLong("seed", 75);
    private static final int SESSIONS_PER_ACTOR = 15;
    private static final int MAX_MESSAGES = 200;
    private static final int DEVICES = 1000;
    private static final int BUFFERED_EVENTS = 300;
    private static final String PADDING = "x".repeat(200);
    private static final Map<String, Object> SHARED = Map.of("invoke", "roundrobin");
    private static final List<RouterProcess> NODES = new ArrayList<>();
    private static SSLContext tls;

    private final Random seeds = new Random(SEED);
    private final Queue<Client> clients = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final Set<List<?>> executedCalls = ConcurrentHashMap.newKeySet();
    private final Map<Object, Semaphore> deliveries = new ConcurrentHashMap<>();
    @TempDir private Path files;
    private volatile boolean isOver;
    private int nodeCount = 1;
    private Transport transport = Transport.RAWSOCKET;
    private String uri = "";

    enum Transport {
        RAWSOCKET,
        TLS,
        WEBSOCKET
    }

    /** One thread of the test. */
    private interface Actor {
        void run(Random random) throws Exception;
    }

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        TestCertificate certificate = TestCertificate.create(folder, "router");
        tls = certificate.trusting(certificate);
        for (String name : List.of("n1", "n2")) {
            RouterProcess node = RouterProcess.in(folder.resolve(name), "-Xmx256m");
            node.withEnv("PATCHBAY_NODE_NAME", name)
                    .withConfig(
                            "realms.json",
                            List.of(REALM.formatted("realm1"), REALM.formatted("busy")).toString())
                    .withConfig(
                            "io.patchbay.transport.rawsocket-tls.cfg",
                            "host = 127.0.0.1\nport = 0\n" + certificate.settings())
                    // The devices do not poll while the others connect.
                    .withConfig("io.patchbay.transport.longpoll.cfg", "reconnect.timeout = 10m\n");
            if (!NODES.isEmpty()) {
                node.withEnv(
                        "PATCHBAY_CLUSTER_SEEDS", "127.0.0.1:" + NODES.getFirst().port("cluster"));
            }
            NODES.add(node);
            node.start();
        }
    }

    @AfterAll
    static void stop() {
        NODES.forEach(RouterProcess::close);
    }

    @AfterEach
    void disconnect() {
        isOver = true;
        clients.forEach(Client::close);
    }

    @ParameterizedTest
    @CsvSource({"1, RAWSOCKET", "1, TLS", "2, RAWSOCKET", "2, TLS"})
    void keepsOrderAndLosesNothing(int nodes, Transport used) throws Exception {
        nodeCount = nodes;
        transport = used;
        uri = "com.example." + used.ordinal() + "." + nodes;
        for (int node = 0; node < nodes; node++) {
            Client subscriber = join(node);
            subscriber.subscribe(uri);
            Client callee = join(node);
            callee.request(Wamp.REGISTER, SHARED, uri);
            callee.expect(Wamp.REGISTERED);
            var isProbed = new AtomicBoolean();
            start(random -> receiveAll(subscriber, isProbed));
            awaitSubscription(subscriber, nodes - 1 - node, isProbed);
            start(random -> serve(callee, Integer.MAX_VALUE));
            int busyNode = node;
            start(random -> keepBusy(busyNode));
        }
        var visitors = new ArrayList<CompletableFuture<Void>>();
        for (int i = 0; i < 3; i++) {
            repeat(Integer.MAX_VALUE, this::publish);
            repeat(Integer.MAX_VALUE, this::call);
            visitors.add(repeat(SESSIONS_PER_ACTOR, this::subscribeBriefly));
            visitors.add(repeat(SESSIONS_PER_ACTOR, this::registerBriefly));
        }

        await(visitors);
    }

    /** Devices that flush their buffers after an outage send more than their realm may buffer. */
    @ParameterizedTest
    @EnumSource
    @Tag("load")
    void slowsDownABurstOfPublishersThatClose(Transport used) throws Exception {

        uri = "com.example.burst." + used.ordinal();
        Client subscriber = join(0);
        subscriber.subscribe(uri);
        transport = used;
        var devices = new ArrayList<Client>();
        for (int i = 0; i < DEVICES; i++) {
            devices.add(join(0));
        }

        assertDeliversBurst(
                subscriber,
                devices.stream().map(device -> random -> publishAndClose(device, BUFFERED_EVENTS)));
    }

    @Test
    @Tag("load")
    void slowsDownABurstOfLongPollClients() throws Exception {
        uri = "com.example.burst.http";
        Client subscriber = join(0);
        subscriber.subscribe(uri);
        try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var devices = new ArrayList<String>();
            for (int i = 0; i < DEVICES; i++) {
                String opened = post(http, "open", "{\"protocols\": [\"wamp.2.json.batched\"]}");
                String device = opened.replaceAll("(?s).*\"transport\":\"([^\"]+)\".*", "$1");
                post(
                        http,
                        device + "/send",
                        batchOf(
                                List.of(
                                        Wamp.HELLO,
                                        "realm1",
                                        Map.of("roles", Map.of("publisher", Map.of())))));
                post(http, device + "/receive", "");
                devices.add(device);
            }

            var bodies = new HashMap<String, String>();
            for (String device : devices) {
                var events = new StringBuilder();
                for (long number = 1; number <= BUFFERED_EVENTS; number++) {
                    events.append(
                            batchOf(
                                    List.of(
                                            Wamp.PUBLISH,
                                            number,
                                            Map.of(),
                                            uri,
                                            List.of(device, number, PADDING))));
                }
                bodies.put(device, events.toString());
            }

            assertDeliversBurst(
                    subscriber,
                    devices.stream()
                            .map(
                                    device ->
                                            random ->
                                                    post(
                                                            http,
                                                            device + "/send",
                                                            bodies.get(device))));
        }
    }

    private static String batchOf(List<Object> message) throws IOException {
        return new String(Format.JSON.write(message), StandardCharsets.UTF_8) + '\u001e';
    }

    private static String post(HttpClient http, String path, String body) throws Exception {
        int port = NODES.getFirst().port("http-public");
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + port + "/wamp/longpoll/" + path))
                        .header("content-type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).isIn(200, 204);
        return response.body();
    }

    /** Decodes the events only afterwards, because a slow subscriber would lose some. */
    private void assertDeliversBurst(Client subscriber, Stream<Actor> devices) throws IOException {
        Path received = files.resolve("events");
        try (var out =
                new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(received)))) {
            Thread.ofPlatform().start(() -> devices.forEach(this::start));
            for (int i = 0; i < DEVICES * BUFFERED_EVENTS && !failure.isDone(); i++) {
                byte[] event = subscriber.connection().receive();
                out.writeInt(event.length);
                out.write(event);
            }
        }
        failure.getNow(null);
        try (var in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(received)))) {
            var next = new HashMap<Object, Long>();
            for (int i = 0; i < DEVICES * BUFFERED_EVENTS; i++) {
                List<?> event = argumentsOf(Format.MSGPACK.read(in.readNBytes(in.readInt())));
                assertThat(event.get(1)).isEqualTo(next.merge(event.get(0), 1L, Long::sum));
            }
        }
    }

    private void awaitSubscription(Client subscriber, int fromNode, AtomicBoolean isProbed)
            throws IOException {
        Client probe = join(fromNode);
        RouterProcess.eventually()
                .until(
                        () -> {
                            probe.request(
                                    Wamp.PUBLISH,
                                    Map.of("eligible", List.of(subscriber.session())),
                                    uri,
                                    List.of());
                            return isProbed.get();
                        });
    }

    /** The next session waits for the subscribers, which could otherwise be dropped as too slow. */
    private void publish(Random random) throws Exception {
        Client publisher = join(random.nextInt(nodeCount));
        int count = 1 + random.nextInt(MAX_MESSAGES);
        var delivered = new Semaphore(0);
        deliveries.put(publisher.session(), delivered);
        publishAndClose(publisher, count);
        assertThat(delivered.tryAcquire(count * nodeCount, 1, TimeUnit.MINUTES))
                .as("%d events reach each node", count)
                .isTrue();
    }

    private void publishAndClose(Client publisher, int count) throws IOException {
        for (long number = 1; number <= count; number++) {
            publisher.request(
                    Wamp.PUBLISH, Map.of(), uri, List.of(publisher.session(), number, PADDING));
        }
        // Closing a TLS socket can reset the connection, which discards what is in flight.
        publisher.connection().socket().shutdownOutput();
        publisher.connection().socket().setSoTimeout(0); // the router may slow it down for long
        publisher.expectDisconnect();
    }

    private void receiveAll(Client subscriber, AtomicBoolean isProbed) throws IOException {
        var next = new HashMap<Object, Long>();
        while (!isOver) {
            List<?> event = argumentsOf(subscriber.expect(Wamp.EVENT));
            if (event.isEmpty()) {
                isProbed.set(true);
            } else {
                assertThat(event.get(1)).isEqualTo(next.merge(event.get(0), 1L, Long::sum));
                deliveries.get(event.get(0)).release();
            }
        }
    }

    /** Gets the events of each publisher without a gap, from any point on. */
    private void subscribeBriefly(Random random) throws IOException {
        try (Client subscriber = join(random.nextInt(nodeCount))) {
            subscriber.subscribe(uri);
            var last = new HashMap<Object, Long>();
            for (int i = random.nextInt(MAX_MESSAGES); i >= 0; i--) {
                List<?> event = argumentsOf(subscriber.expect(Wamp.EVENT));
                long number = (long) event.get(1);
                assertThat(number - 1).isEqualTo(last.getOrDefault(event.get(0), number - 1));
                last.put(event.get(0), number);
            }
        }
    }

    /** Each call gets one response, which is an error only if its callee has left. */
    private void call(Random random) throws IOException {
        try (Client caller = join(random.nextInt(nodeCount))) {
            var pending = new HashSet<Object>();
            for (long number = 1, count = 1 + random.nextInt(MAX_MESSAGES);
                    number <= count;
                    number++) {
                pending.add(
                        caller.request(
                                Wamp.CALL, Map.of(), uri, List.of(caller.session(), number)));
            }
            while (!pending.isEmpty()) {
                List<Object> response = caller.receive();
                boolean isError = response.getFirst().equals(Wamp.ERROR);
                Object request = response.get(isError ? 2 : 1);
                assertThat(pending.remove(request)).as("%s is expected", response).isTrue();
                if (isError) {
                    assertThat(response.get(4))
                            .isIn("wamp.error.unavailable", "wamp.error.canceled");
                } else {
                    assertThat(response.get(3)).isEqualTo(List.of(caller.session(), request));
                }
            }
        }
    }

    private void registerBriefly(Random random) throws IOException {
        try (Client callee = join(random.nextInt(nodeCount))) {
            callee.request(Wamp.REGISTER, SHARED, uri);
            Object registration = callee.expect(Wamp.REGISTERED).get(2);
            serve(callee, random.nextInt(MAX_MESSAGES));
            if (random.nextBoolean()) {
                callee.request(Wamp.UNREGISTER, registration);
                while (!callee.receive().getFirst().equals(Wamp.UNREGISTERED)) {
                    // These invocations are canceled when the callee disconnects.
                }
            }
        }
    }

    private void serve(Client callee, int invocations) throws IOException {
        var last = new HashMap<Object, Long>();
        for (int i = 0; i < invocations; i++) {
            List<Object> invocation = callee.expect(Wamp.INVOCATION);
            List<?> call = argumentsOf(invocation);
            assertThat(executedCalls.add(call)).as("%s is executed once", call).isTrue();
            assertThat((long) call.get(1)).isGreaterThan(last.getOrDefault(call.get(0), 0L));
            last.put(call.get(0), (long) call.get(1));
            callee.send(Wamp.YIELD, invocation.get(1), Map.of(), call);
        }
    }

    private void keepBusy(int node) throws IOException {
        int port = NODES.get(node).port("rawsocket-default");
        Client client =
                Client.wrap(RawSocketClientConnection.connect(port, Format.JSON), Format.JSON);
        clients.add(client);
        client.send(Wamp.HELLO, "busy", Map.of("roles", Map.of("publisher", Map.of())));
        client.expect(Wamp.WELCOME);
        byte[] event =
                Format.JSON.write(
                        List.of(
                                Wamp.PUBLISH,
                                1L,
                                Map.of("retain", true),
                                "noise",
                                Collections.nCopies(500, 1L)));
        while (!isOver) {
            client.connection().send(event);
        }
    }

    private static List<?> argumentsOf(List<Object> message) {
        return message.size() > 4 ? (List<?>) message.get(4) : List.of();
    }

    private Client join(int node) throws IOException {
        RouterProcess router = NODES.get(node);
        Client client =
                switch (transport) {
                    case RAWSOCKET ->
                            Client.overRawSocket(router.port("rawsocket-default"), Format.MSGPACK);
                    case WEBSOCKET ->
                            Client.overWebSocket(router.port("http-public"), Format.MSGPACK);
                    case TLS ->
                            Client.join(
                                    (port, format) ->
                                            RawSocketClientConnection.connect(tls, port, format),
                                    router.port("rawsocket-tls"),
                                    Format.MSGPACK);
                };
        clients.add(client);
        return client;
    }

    private CompletableFuture<Void> repeat(int times, Actor session) {
        return start(
                random -> {
                    for (int i = 0; i < times && !isOver; i++) {
                        session.run(random);
                    }
                });
    }

    private CompletableFuture<Void> start(Actor actor) {
        var random = new Random(seeds.nextLong());
        var done = new CompletableFuture<Void>();
        Background.start(
                () -> {
                    try {
                        actor.run(random);
                        done.complete(null);
                    } catch (Exception | AssertionError e) {
                        failure.completeExceptionally(new AssertionError("with seed " + SEED, e));
                    }
                });
        return done;
    }

    /** Waits until the actors are done, or any other has failed. */
    private void await(List<CompletableFuture<Void>> actors) {
        var all = CompletableFuture.allOf(actors.toArray(CompletableFuture[]::new));
        CompletableFuture.anyOf(failure, all).join();
    }
}
