package io.patchbay.core.relay;

import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.RouterKit;
import io.patchbay.relay.link.RealmLink;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.relay.spec.RelaySpecReader;
import io.patchbay.spi.transport.ClientTransport;
import io.patchbay.spi.transport.ConnectOptions;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** A test fixture of independent routers whose realms are connected by relays. */
final class RelayFixture implements AutoCloseable {
    /** The open realm, in which every client may also act as a relay. */
    static final String RELAY_REALM =
            RouterKit.OPEN_REALM.replace("\"wamp.call\",", "\"wamp.call\", \"patchbay.relay\",");

    private static final int LOOPS = 2;

    private static int defaultNodes = 1;

    /** The nodes of each router. */
    private final List<List<RouterKit>> routers = new ArrayList<>();

    private final List<RealmLink> links = new ArrayList<>();
    private final Map<RealmLink, InMemoryTransport> transports = new HashMap<>();

    RelayFixture(int count) {
        this(count, defaultNodes);
    }

    RelayFixture(int count, int nodesPerRouter) {
        List<ManualLoop> loops = ManualLoop.group(count * nodesPerRouter * LOOPS);
        for (int i = 0; i < count; i++) {
            var router = new ArrayList<RouterKit>();
            for (int j = 0; j < nodesPerRouter; j++) {
                int first = LOOPS * (i * nodesPerRouter + j);
                router.add(new RouterKit(loops.subList(first, first + LOOPS), "r" + i + "n" + j));
            }
            for (int j = 1; j < nodesPerRouter; j++) {
                router.getFirst().link(router.get(j));
            }
            routers.add(router);
        }
    }

    /**
     * Sets whether routers created afterwards are clusters, with relays on one node and clients on
     * another.
     */
    static void setClustered(boolean clustered) {
        defaultNodes = clustered ? 2 : 1;
    }

    /** Connects one router to another router or a fake. */
    static final class InMemoryTransport implements ClientTransport {
        private final RouterKit from;
        private final EventLoopExecutor remoteLoop;
        private final BiFunction<Connection, Serializer, ConnectionHandler> to;
        private InMemoryChannel channel;
        private boolean isDown;
        private Runnable onConnect = () -> {};

        InMemoryTransport(
                RouterKit from,
                EventLoopExecutor remoteLoop,
                BiFunction<Connection, Serializer, ConnectionHandler> to) {
            this.from = from;
            this.remoteLoop = remoteLoop;
            this.to = to;
        }

        @Override
        public EventLoopExecutor loop() {
            return from.loop(0);
        }

        @Override
        public void connect(
                ConnectOptions options,
                OutboundClient client,
                Serializer serializer,
                EventLoopExecutor loop,
                Function<Connection, ConnectionHandler> opened,
                Consumer<Throwable> failed) {
            onConnect.run();
            if (isDown) {
                loop.execute(() -> failed.accept(new IOException("connection refused")));
            } else {
                channel =
                        InMemoryChannel.open(
                                loop,
                                opened,
                                remoteLoop,
                                connection -> to.apply(connection, serializer));
            }
        }

        /** Closes the connection and rejects new ones. */
        void cut() {
            isDown = true;
            channel.disconnect();
        }

        void restore() {
            isDown = false;
        }

        /** Sets a task to run on each connection attempt. */
        void onConnect(Runnable task) {
            onConnect = task;
        }
    }

    /** Returns the router's node that runs and accepts relays. */
    RouterKit router(int index) {
        return routers.get(index).getFirst();
    }

    void setRealms(int router, String json) {
        routers.get(router).forEach(node -> node.realms(json));
    }

    void skewClock(int router, Duration skew) {
        routers.get(router).forEach(node -> node.skewClock(skew));
    }

    TestClient client(int router) {
        return clientNode(router).join();
    }

    /** Returns the router's node that clients join. */
    RouterKit clientNode(int router) {
        return routers.get(router).getLast();
    }

    /** Returns a route in the format of a relay specification. */
    static Map<String, Object> route(String uri, String match, String direction) {
        return Map.of("uri", uri, "match", match, "direction", direction);
    }

    /** Starts a relay between two routers and waits until it is forwarding. */
    RealmLink relay(int from, int to, List<Object> procedures, List<Object> topics) {
        RouterKit other = router(to);
        return relay(
                from,
                new InMemoryTransport(
                        router(from),
                        other.loop(0),
                        (connection, serializer) ->
                                other.open(connection, serializer).orElseThrow()),
                procedures,
                topics);
    }

    RealmLink relay(
            int from, InMemoryTransport transport, List<Object> procedures, List<Object> topics) {
        RelaySpec spec =
                new RelaySpecReader(Path.of(""))
                        .read(
                                Map.of(
                                        "name",
                                        "r" + from,
                                        "endpoint",
                                        "127.0.0.1:1",
                                        "reconnect",
                                        Map.of("backoff_min", "1s", "backoff_type", "normal"),
                                        "realms",
                                        List.of(
                                                Map.of(
                                                        "uri",
                                                        RouterKit.REALM,
                                                        "procedures",
                                                        procedures,
                                                        "topics",
                                                        topics))));
        var link =
                new RealmLink(
                        spec,
                        spec.realms().getFirst(),
                        null,
                        new RealmLink.Context(
                                router(from).localSessions(),
                                transport,
                                () -> RouterKit.MSGPACK,
                                "relay",
                                Runnable::run));
        links.add(link);
        transports.put(link, transport);
        link.start();
        advance(Duration.ofSeconds(1));
        return link;
    }

    InMemoryTransport transport(RealmLink link) {
        return transports.get(link);
    }

    void stop(RealmLink link) {
        link.stop(() -> {});
        links.remove(link);
        settle();
    }

    void stopAll() {
        List.copyOf(links).forEach(this::stop);
    }

    void settle() {
        router(0).settle();
    }

    void advance(Duration time) {
        router(0).advance(time);
    }

    @Override
    public void close() {
        stopAll();
        settle();
        for (List<RouterKit> router : routers) {
            router.forEach(RouterKit::unlink);
            router.forEach(RouterKit::close);
        }
    }
}
