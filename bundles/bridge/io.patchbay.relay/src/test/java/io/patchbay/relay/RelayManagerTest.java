package io.patchbay.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.relay.link.RealmLink;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.relay.spec.RelaySpecReader;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.transport.ClientTransport;
import io.patchbay.spi.transport.ConnectOptions;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.StubSerializer;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Tests the assignment of a relay to one node of a cluster. */
class RelayManagerTest {
    private static final Map<String, RelaySpec> SPECS =
            Map.of(
                    "core",
                    new RelaySpecReader(Path.of(""))
                            .read(
                                    Map.of(
                                            "name",
                                            "core",
                                            "enabled",
                                            true,
                                            "endpoint",
                                            "core:1",
                                            "realms",
                                            List.of(Map.of("uri", "com.acme")))));

    private final Set<Node> reachableNodes = new HashSet<>();

    /** A node whose transport counts connection attempts and never connects. */
    private final class Member implements Cluster, ClientTransport {
        private final Node self;
        private final ManualLoop loop = new ManualLoop();
        private final RelayManager relays;
        private int connectAttempts;
        private Serializer serializer = StubSerializer.JSON;

        Member(String name) {
            self = new Node(name, 1);
            relays =
                    new RelayManager(
                            new RealmLink.Context(null, this, () -> serializer, "", Runnable::run),
                            OutboundService.standalone());
            relays.setCluster(this);
            reachableNodes.add(self);
        }

        /** Applies the current membership and returns the number of connection attempts so far. */
        int connectAttempts() {
            relays.apply(SPECS);
            loop.runUntilIdle();
            return connectAttempts;
        }

        @Override
        public Node self() {
            return self;
        }

        @Override
        public Set<Node> reachableNodes() {
            return reachableNodes;
        }

        @Override
        public boolean isDiscovering() {
            return false;
        }

        @Override
        public void shutdownNode(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public boolean isIsolated() {
            return false;
        }

        @Override
        public ListenerRegistration watch(Listener listener) {
            return () -> {};
        }

        @Override
        public EventLoopExecutor loop() {
            return loop;
        }

        @Override
        public void connect(
                ConnectOptions destination,
                OutboundClient client,
                Serializer serializer,
                EventLoopExecutor eventLoop,
                Function<Connection, ConnectionHandler> opened,
                Consumer<Throwable> failed) {
            connectAttempts++;
        }
    }

    @Test
    void runsRelayOnOneNodeAndFailsOver() {
        List<Member> members = List.of(new Member("n1"), new Member("n2"), new Member("n3"));
        assertThat(members.stream().mapToInt(Member::connectAttempts).sum()).isEqualTo(1);
        Member first =
                members.stream().filter(member -> member.connectAttempts() == 1).findAny().get();
        Member idle = members.stream().filter(member -> member != first).findAny().get();
        assertThat(idle.relays.status(SPECS.get("core")))
                .containsEntry("status", "elsewhere")
                .containsEntry("node", first.self.name());

        reachableNodes.remove(first.self);

        assertThat(
                        members.stream()
                                .filter(member -> member != first)
                                .mapToInt(Member::connectAttempts)
                                .sum())
                .isEqualTo(1);
    }

    @Test
    void connectsWithoutBackoffWhenSerializerStartsAfterRelay() {
        var member = new Member("n1");
        member.serializer = null;
        assertThat(member.connectAttempts()).isZero();

        member.serializer = StubSerializer.JSON;
        member.loop.advance(Duration.ofMillis(500));

        assertThat(member.connectAttempts()).isEqualTo(1);
    }

    @Test
    void reportsStoppedOnlyForRelayThatWasStarted() {
        RelayManager relays = new Member("n1").relays;
        var json = new HashMap<>(SPECS.get("core").json());
        json.put("enabled", false);
        RelaySpec disabled = new RelaySpecReader(Path.of("")).read(json);
        // Another node owns the relay, so that no link has to be stopped here.
        reachableNodes.clear();
        reachableNodes.add(new Node("n2", 1));

        relays.apply(Map.of("core", disabled));
        assertThat(relays.status(disabled)).containsEntry("status", "not_started");

        relays.apply(SPECS);
        relays.apply(Map.of("core", disabled));
        assertThat(relays.status(disabled)).containsEntry("status", "stopped");

        relays.apply(Map.of());
        relays.apply(Map.of("core", disabled));
        assertThat(relays.status(disabled)).containsEntry("status", "not_started");
    }
}
