package io.patchbay.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.core.RouterKit;
import io.patchbay.spi.transport.SharedMessage;
import io.patchbay.spi.transport.SharingConnection;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The accounting of large events that connections send by reference. */
class SharedEventsTest {
    private static final int LIMIT = 16 << 20;
    private static final int EVENT_BYTES = 600_000;
    private static final String TEXT = "x".repeat(EVENT_BYTES);

    private final RouterKit kit = new RouterKit(2);
    private final List<Subscriber> subscribers = new ArrayList<>();

    private TestClient publisher;
    private long baseline;

    @BeforeEach
    void connect() {
        kit.memory().setLimit(LIMIT);
        publisher = kit.join(0);
        baseline = used();
    }

    @AfterEach
    void everythingIsReleased() {
        for (Subscriber subscriber : subscribers) {
            subscriber.readAll();
            subscriber.client.disconnect();
        }
        kit.advance(Duration.ofSeconds(1));
        assertThat(used()).isEqualTo(baseline);
        kit.close();
    }

    @Test
    void chargesAnEventOnceUntilTheLastSubscriberHasReadIt() {
        IntStream.range(0, 100).forEach(i -> new Subscriber(i % 2, "topic"));
        long idle = used();

        publish("topic");

        assertThat(subscribers).allSatisfy(each -> assertThat(each.unread).hasSize(1));
        assertThat(used() - idle).isBetween((long) EVENT_BYTES, EVENT_BYTES + 1000L);
        subscribers.stream().skip(1).forEach(Subscriber::readAll);
        assertThat(used() - idle).isGreaterThan(EVENT_BYTES);
        subscribers.getFirst().readAll();
        assertThat(used()).isEqualTo(idle);
    }

    @Test
    void newSubscribersShareARetainedEvent() {
        publisher.publish("topic", Dict.of("retain", true), Payload.of("x".repeat(50_000)));
        var first = new Subscriber(0, "other");
        var second = new Subscriber(1, "other");

        first.client.subscribe("topic", Dict.of("get_retained", true));
        second.client.subscribe("topic", Dict.of("get_retained", true));

        assertThat(second.unread.getFirst().bytes()).isSameAs(first.unread.getFirst().bytes());
        kit.realm().broker().clearRetained();
    }

    @Test
    void encodesAndChargesAVariantOnce() {
        var first = new Subscriber(0, "topic");
        var second = new Subscriber(1, "topic");
        publish("topic");
        long before = used();

        byte[] variant = first.unread.getFirst().variant("short", () -> new byte[5000]);

        assertThat(second.unread.getFirst().variant("short", () -> new byte[1])).isSameAs(variant);
        assertThat(used() - before).isEqualTo(5000);
    }

    @Test
    void stalledSubscriberLeavesRoomForOthers() {
        new Subscriber(0, "stalled");
        var other = new Subscriber(0, "other");
        for (int i = 0; i < 25; i++) {
            publish("stalled");
            kit.advance(Duration.ofMillis(300));
        }

        publish("other");

        assertThat(kit.counters().eventsDropped.sum()).isPositive();
        assertThat(other.unread).hasSize(1);
    }

    @Test
    void disconnectsOnlyTheHoldersOfAnEventThatTheBudgetSheds() {
        var stalled = new Subscriber(0, "topic");
        var reading = new Subscriber(1, "topic");
        for (int i = 0; i < 10; i++) {
            publish("topic");
            reading.readAll();
            kit.advance(Duration.ofMillis(300));
        }
        MemoryAccount other = kit.memory().realm(Uri.of("other")).openUnsheddable("test");

        other.reserve(LIMIT - used() + 1);
        kit.advance(Duration.ofMillis(300));

        assertThat(stalled.client.connection().closeReason()).isNotNull();
        assertThat(reading.client.connection().closeReason()).isNull();
        other.close();
    }

    @Test
    void deliversAdmittedEventsWhileTheRealmRefusesNewTraffic() {
        var subscriber = new Subscriber(0, "topic");
        publish("topic");
        SharedMessage.CopyBudget budget = subscriber.unread.getFirst().budget();
        var realm = kit.realm().policy().memory();
        MemoryAccount filler = realm.openUnsheddable("test");

        filler.reserve(realm.available(Use.TRAFFIC));
        assertThat(budget.mayCopy(16_384)).isTrue();
        filler.reserve(realm.available(Use.DELIVERY));
        assertThat(budget.mayCopy(16_384)).isFalse();
        filler.close();
    }

    private void publish(String topic) {
        publisher.publish(topic, TEXT);
        kit.settle();
    }

    private long used() {
        return kit.memory().root().used();
    }

    /** A client whose connection holds shared messages until {@link #readAll}. */
    private final class Subscriber implements ConnectionAcceptor {
        final List<SharedMessage> unread = new ArrayList<>();
        final TestClient client;

        Subscriber(int loop, String topic) {
            client = TestClient.connect(this, kit.loop(loop), RouterKit.MSGPACK);
            client.join(RouterKit.REALM);
            client.subscribe(topic);
            subscribers.add(this);
        }

        void readAll() {
            client.connection()
                    .loop()
                    .execute(
                            () -> {
                                List<SharedMessage> read = List.copyOf(unread);
                                unread.clear();
                                read.forEach(SharedMessage::release);
                            });
            kit.settle();
        }

        @Override
        public Collection<Serializer> serializers() {
            return kit.serializers();
        }

        @Override
        public Optional<ConnectionHandler> open(Connection connection, Serializer serializer) {
            Object sharing =
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {SharingConnection.class},
                            (proxy, method, args) ->
                                    switch (method.getName()) {
                                        case "pendingBytes", "pendingSharedBytes" -> unreadBytes();
                                        case "maxCopiedBytes" -> 0;
                                        case "send" ->
                                                args[0] instanceof SharedMessage message
                                                        ? hold(message)
                                                        : method.invoke(connection, args);
                                        default -> method.invoke(connection, args);
                                    });
            return kit.open((Connection) sharing, serializer);
        }

        private long unreadBytes() {
            return unread.stream().mapToLong(message -> message.bytes().length).sum();
        }

        private Object hold(SharedMessage message) {
            unread.add(message);
            client.connection().loop().execute(message.budget()::onWriteDeferred);
            return message;
        }
    }
}
