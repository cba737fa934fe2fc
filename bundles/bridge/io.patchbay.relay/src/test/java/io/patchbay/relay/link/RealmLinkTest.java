package io.patchbay.relay.link;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.relay.spec.RelaySpecReader;
import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.spi.session.RawSession;
import io.patchbay.spi.session.RawSessionHandler;
import io.patchbay.spi.session.RawSessions;
import io.patchbay.spi.transport.ClientTransport;
import io.patchbay.spi.transport.ConnectOptions;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Tests a link that exports one topic, between two scripted routers. */
class RealmLinkTest implements ClientTransport {
    private static final String TOPIC = "com.acme.orders";
    private static final long SUBSCRIPTION = 5;
    private static final String WELCOME = "[2, 1, {\"roles\": {\"broker\": {}}}]";

    /** Refuses the topic of the election, so that the link forwards at once. */
    private static final String NO_ELECTION = "[8, 32, 1, {}, \"wamp.error.not_authorized\"]";

    private final ManualLoop loop = new ManualLoop();
    private Function<Connection, ConnectionHandler> onOpen;
    private RawSessionHandler local;

    @Test
    void describesBufferedMessagesUntilOutageTimesOut() {
        RealmLink link = disconnectAndBuffer();
        assertThat(link.describeBuffered().orElseThrow())
                .contains("core (com.acme)", "2 messages", "outage.max_time of 30 s");

        loop.advance(link.relay().outage().maxTime());

        assertDiscarded(link);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void outageTimesOutIfRemoteWelcomesButForwardingNeverResumes(boolean closes) {
        RealmLink link = disconnectAndBuffer();
        Duration half = link.relay().outage().maxTime().dividedBy(2);
        loop.advance(half);
        ConnectionHandler remote = acceptConnection(WELCOME);
        if (closes) {
            remote.closed();
        }

        loop.advance(half);

        assertDiscarded(link);
    }

    @Test
    void outageEndsWhenForwardingResumes() {
        RealmLink link = disconnectAndBuffer();
        Duration half = link.relay().outage().maxTime().dividedBy(2);
        loop.advance(half);
        acceptConnection(WELCOME, NO_ELECTION);

        loop.advance(half);

        assertThat(link.state()).isEqualTo(RealmLink.State.CONNECTED);
        assertThat(link.describeBuffered()).isEmpty();
        assertThat(link.counters().dropped.sum()).isZero();
        stop(link);
    }

    private void assertDiscarded(RealmLink link) {
        assertThat(link.describeBuffered()).isEmpty();
        assertThat(link.counters().dropped.sum()).isEqualTo(2);
        stop(link);
    }

    private void stop(RealmLink link) {
        link.stop(() -> {});
        loop.runUntilIdle();
    }

    /** Returns a link that has lost its connection, and has buffered two events since. */
    private RealmLink disconnectAndBuffer() {
        Map<String, Object> realm =
                Map.of("uri", "com.acme", "topics", List.of(Map.of("uri", TOPIC)));
        RelaySpec spec =
                new RelaySpecReader(Path.of(""))
                        .read(
                                Map.of(
                                        "name",
                                        "core",
                                        "endpoint",
                                        "core:1",
                                        "realms",
                                        List.of(realm)));
        RawSessions sessions = (uri, identity, roles, eventLoop, handler) -> openLocal(handler);
        var context = new RealmLink.Context(sessions, this, JsonSerializer::new, "", Runnable::run);
        var link = new RealmLink(spec, spec.realms().getFirst(), null, context);
        link.start();
        loop.runUntilIdle();
        ConnectionHandler remote = acceptConnection(WELCOME, NO_ELECTION);
        assertThat(link.state()).isEqualTo(RealmLink.State.CONNECTED);

        remote.closed();
        assertThat(link.describeBuffered()).isEmpty();
        local.receive(new Message.Event(SUBSCRIPTION, 1, Dict.EMPTY, Payload.of("a")));
        local.receive(new Message.Event(SUBSCRIPTION, 2, Dict.EMPTY, Payload.of("b")));
        loop.runUntilIdle();
        return link;
    }

    private ConnectionHandler acceptConnection(String... messages) {
        ConnectionHandler remote =
                onOpen.apply(
                        stub(
                                Connection.class,
                                (proxy, method, args) ->
                                        switch (method.getName()) {
                                            case "maxMessageBytes" -> (Object) (1 << 20);
                                            case "pendingBytes" -> (Object) 0L;
                                            default -> null;
                                        }));
        for (String message : messages) {
            byte[] bytes = message.getBytes(UTF_8);
            remote.receive(bytes, 0, bytes.length);
            loop.runUntilIdle();
        }
        return remote;
    }

    private Optional<RawSession> openLocal(RawSessionHandler handler) {
        local = handler;
        return Optional.of(
                stub(
                        RawSession.class,
                        (proxy, method, args) -> {
                            if (args != null
                                    && args[0] instanceof Message.Subscribe subscribe
                                    && subscribe.topic().toString().equals(TOPIC)) {
                                var reply =
                                        new Message.Subscribed(subscribe.request(), SUBSCRIPTION);
                                loop.execute(() -> handler.receive(reply));
                            }
                            return method.getName().equals("id") ? 1L : null;
                        }));
    }

    private static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Override
    public EventLoopExecutor loop() {
        return loop;
    }

    @Override
    public void connect(
            ConnectOptions options,
            OutboundClient client,
            Serializer serializer,
            EventLoopExecutor eventLoop,
            Function<Connection, ConnectionHandler> opened,
            Consumer<Throwable> failed) {
        onOpen = opened;
    }
}
