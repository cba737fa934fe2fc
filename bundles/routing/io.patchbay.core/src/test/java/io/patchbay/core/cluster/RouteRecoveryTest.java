package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests which routes the second node sends when it returns after its channels have closed. */
class RouteRecoveryTest {
    private static final String URI = "com.example.device";
    private static final int ROUTES = 100;

    private final InMemoryCluster nodes = new InMemoryCluster(2);
    private final RouterKit receiver = nodes.get(0);
    private final RouterKit sender = nodes.get(1);
    private final TestClient near = nodes.client(0);
    private final TestClient far = nodes.client(1);

    @BeforeEach
    void addRoutes() {
        for (int i = 0; i < ROUTES / 2; i++) {
            far.subscribe(URI + i);
            far.register(URI + i);
        }
        nodes.settle();
    }

    @AfterEach
    void checkDigestsAndClose() {
        receiver.advance(Duration.ofMinutes(2));
        assertThat(receiver.counters().routeResyncs.sum()).isZero();
        nodes.close();
    }

    /** Returns the URIs of the routes that are sent. */
    private List<String> reconnect() {
        receiver.linkWithoutSettling(sender);
        List<byte[]> frames = nodes.recordFrames();
        nodes.settle();
        var uris = new ArrayList<String>();
        for (byte[] frame : frames) {
            if (frame[0] == FrameType.ROUTE_UPDATE) {
                ByteBuffer body = ByteBuffer.wrap(frame).position(1 + Integer.BYTES);
                RouteEntryCodec.read(body, route -> uris.add(route.uri().toString()), () -> {});
            }
        }
        near.call(URI + 0);
        far.yield(far.next(Message.Invocation.class).request());
        near.next(Message.Result.class);
        near.publish(URI + 0);
        far.next(Message.Event.class);
        return uris;
    }

    @Test
    void sendsOnlyChangesAfterEachOutage() {
        receiver.realm().dealer().registrations().find(Uri.of(URI + 0)); // caches the entry
        long used = receiver.memory().remoteRoutes().used();
        for (int i = 0; i < 3; i++) {
            TestClient leaving = nodes.client(1);
            leaving.register("com.example.old");
            nodes.disconnectAll();
            leaving.disconnect();
            TestClient joining = nodes.client(1);
            joining.subscribe("com.example.new");
            receiver.advance(Duration.ofMinutes(4));

            assertThat(reconnect()).containsExactly("com.example.old", "com.example.new");

            near.publish("com.example.new");
            joining.next(Message.Event.class);
            near.call("com.example.old");
            assertThat(near.next(Message.Error.class).error())
                    .isEqualTo(WampError.NO_SUCH_PROCEDURE);
            joining.disconnect();
            nodes.settle();
            assertThat(receiver.memory().remoteRoutes().used()).isEqualTo(used);
        }
    }

    @Test
    void sendsAgainWhatWasNotAcknowledged() {
        receiver.channels().forEach(InMemoryChannel::freeze);
        far.subscribe("com.example.new");
        nodes.disconnectAll();

        assertThat(reconnect()).containsExactly("com.example.new");
    }

    @Test
    void resolvesConflictWithSavedRouteButNotWithWithdrawnOne() {
        TestClient moved = nodes.client(1);
        moved.register("com.example.moved");
        nodes.disconnectAll();
        moved.disconnect();
        TestClient successor = nodes.client(0);
        successor.register("com.example.moved");
        TestClient rival = nodes.client(0);
        rival.register(URI + 0);

        reconnect();

        assertThat(receiver.counters().registrationsSuperseded.sum()).isOne();
        near.call("com.example.moved");
        successor.next(Message.Invocation.class);
    }

    @Test
    void exchangesRetainedEvents() {
        nodes.disconnectAll();
        far.publish("com.example.state", Dict.of("retain", true), Payload.of("new"));

        assertThat(reconnect()).isEmpty();

        near.subscribe("com.example.state", Dict.of("get_retained", true));
        near.next(Message.Event.class);
    }

    @Test
    void fetchesRoutesOfRealmThatOpensDuringOutage() {
        String template = RouterKit.OPEN_REALM.strip().replaceAll("^\\[|]$", "");
        String realms = List.of(template, template.replace(RouterKit.REALM, "late")).toString();
        sender.realms(realms);
        TestClient callee = sender.connect();
        callee.join("late");
        callee.register("com.example.late");
        nodes.disconnectAll();
        receiver.realms(realms);

        assertThat(reconnect()).containsExactly("com.example.late");

        var dealer = receiver.realms().find(Uri.of("late")).orElseThrow().dealer();
        assertThat(dealer.registrations().find(Uri.of("com.example.late"))).isNotNull();
    }

    @Test
    void sendsSnapshotAfterLongOutage() {
        nodes.disconnectAll();
        receiver.advance(PeerOutages.MAX_DURATION);

        assertThat(reconnect()).hasSize(ROUTES);
    }

    @Test
    void sendsSnapshotToNewProcess() {
        nodes.disconnectAll();
        receiver.changeBootId();

        assertThat(reconnect()).hasSize(ROUTES);
    }

    @Test
    void sendsSnapshotIfChangesExceedTheBudget() {
        sender.memory().setLimit(1 << 20);
        MemoryBudget budget = sender.memory().remoteRoutes();
        nodes.disconnectAll();
        for (int i = 0; i < 500; i++) {
            TestClient passing = nodes.client(1);
            passing.subscribe("com.example.passing");
            passing.disconnect();
            nodes.settle();
            assertThat(budget.used()).isLessThan(budget.limit());
        }

        assertThat(reconnect()).hasSize(ROUTES);
    }

    @Test
    void discardsSavedRoutesForThoseOfConnectedNode() {
        try (var three = new InMemoryCluster(3)) {
            MemoryBudget budget = three.get(0).memory().remoteRoutes();
            three.client(2).register(URI);
            three.settle();
            three.isolate(2);
            MemoryAccount others = budget.openUnsheddable("the test");
            others.reserve(budget.limit() * 3 / 4);

            three.client(1).register(URI);
            three.settle();

            others.close();
            assertThat(budget.used()).isEqualTo(28);
        }
    }

    @Test
    void disconnectsStalledPeerWhenWithdrawnRoutesPileUp() {
        sender.memory().setLimit(4 << 20);
        receiver.channels().forEach(InMemoryChannel::freeze);
        for (int i = 0; i < 1500; i++) {
            TestClient passing = nodes.client(1);
            passing.subscribe(i + "x".repeat(1000));
            passing.disconnect();
            nodes.settle();
        }

        assertThat(receiver.realm().dealer().registrations().find(Uri.of(URI + 0))).isNull();
        nodes.disconnectAll();
        assertThat(reconnect()).hasSize(ROUTES);
    }
}
