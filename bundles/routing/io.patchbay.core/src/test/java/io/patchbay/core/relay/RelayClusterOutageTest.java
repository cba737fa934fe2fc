package io.patchbay.core.relay;

import static io.patchbay.core.relay.RelayFixture.route;

import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.wamp.Message;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Tests dynamic routes while the nodes of one of the two routers are out of contact. */
class RelayClusterOutageTest {
    private static final String URI = "com.example.device";
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
    private static final List<Object> TOPICS =
            List.of(Map.of("uri", "com.", "match", "prefix", "subscription", "dynamic"));

    private final RelayFixture routers = new RelayFixture(2, 2);

    @AfterEach
    void close() {
        routers.close();
    }

    private void setSuspended(boolean isSuspended) {
        for (InMemoryChannel channel : routers.router(1).channels()) {
            channel.setSuspended(isSuspended);
            channel.other().setSuspended(isSuspended);
        }
        routers.advance(RETRY_DELAY);
    }

    @ParameterizedTest
    @CsvSource({"0,out", "1,in"})
    void mirrorsWhatWasCreatedDuringPartition(int router, String direction) {
        routers.relay(0, 1, List.of(route("com.", "prefix", direction)), TOPICS);
        routers.router(router).unlink();
        TestClient callee = routers.client(router);
        callee.register(URI);
        routers.advance(RETRY_DELAY);

        routers.router(router).link(routers.clientNode(router));
        routers.advance(RETRY_DELAY);

        routers.client(1 - router).call(URI);
        callee.next(Message.Invocation.class);
    }

    @Test
    void mirrorsSubscriptionOfNodeThatWasSuspendedAtTheStart() {
        TestClient subscriber = routers.client(1);
        subscriber.subscribe(URI);
        setSuspended(true);
        routers.relay(0, 1, List.of(), TOPICS);

        setSuspended(false);

        routers.client(0).publish(URI);
        subscriber.next(Message.Event.class);
    }

    @Test
    void keepsForwardingForSuspendedNodeWhenAnotherSubscriberLeaves() {
        TestClient subscriber = routers.client(1);
        TestClient leaving = routers.router(1).join();
        subscriber.subscribe(URI);
        leaving.subscribe(URI);
        routers.relay(0, 1, List.of(), TOPICS);
        setSuspended(true);

        leaving.disconnect();
        routers.advance(RETRY_DELAY);
        routers.client(0).publish(URI);
        setSuspended(false);

        subscriber.next(Message.Event.class);
    }
}
