package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** A randomized simulation of traffic on three nodes while channels fail and reconnect. */
class ChannelFailureTest {
    private static final int STEPS = 300;
    private static final String TOPIC = "com.example.topic";

    @Property(tries = 40, seed = "1")
    @Tag("slow")
    void completesEachCallOnceWithoutReorderingOrDuplicates(@ForAll long seed) {
        try (var nodes = new InMemoryCluster(3)) {
            new Simulation(nodes, new Random(seed)).run();
        }
    }

    /** A client that acts as caller, callee, publisher and subscriber. */
    private static final class Participant {
        final TestClient client;
        final String procedure;
        final Map<Long, Integer> responseCounts = new HashMap<>();
        final Map<Long, Long> latestCall = new HashMap<>();
        final Map<Long, Long> latestEvent = new HashMap<>();
        final List<Long> pendingInvocations = new ArrayList<>();
        long sequence;
        int calls;

        Participant(TestClient client, String procedure) {
            this.client = client;
            this.procedure = procedure;
            client.register(procedure);
            client.register("com.example.shared", Dict.of("invoke", "roundrobin"));
            client.subscribe(TOPIC);
        }

        void onMessage(Message message) {
            switch (message) {
                case Message.Result m -> responseCounts.merge(m.request(), 1, Integer::sum);
                case Message.Error m -> responseCounts.merge(m.request(), 1, Integer::sum);
                case Message.Event m -> checkOrder(latestEvent, m.payload());
                case Message.Invocation m -> {
                    checkOrder(latestCall, m.payload());
                    pendingInvocations.add(m.request());
                }
                default -> assertThat(message).isInstanceOf(Message.Interrupt.class);
            }
        }

        private static void checkOrder(Map<Long, Long> latest, Payload payload) {
            long sender = (Long) payload.args().get(0);
            long number = (Long) payload.args().get(1);
            Long before = latest.put(sender, number);
            assertThat(before == null ? 0 : before).isLessThan(number);
        }
    }

    private record Simulation(
            InMemoryCluster nodes, Random random, List<Participant> participants) {
        Simulation(InMemoryCluster nodes, Random random) {
            this(nodes, random, new ArrayList<>());
            for (int i = 0; i < 6; i++) {
                participants.add(
                        new Participant(nodes.get(i % 3).join(i / 3), "com.example.of" + i));
            }
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                act(participants.get(random.nextInt(participants.size())));
                for (int steps = random.nextInt(36); steps > 0; steps--) {
                    nodes.get(random.nextInt(3)).loop(random.nextInt(3)).step();
                }
                participants.forEach(Simulation::receiveAll);
            }
            nodes.settle();
            for (Participant participant : participants) {
                receiveAll(participant);
                yieldAll(participant);
            }
            nodes.settle();
            participants.forEach(Simulation::receiveAll);
            for (Participant participant : participants) {
                assertThat(participant.responseCounts.values()).containsOnly(1);
                assertThat(participant.responseCounts).hasSize(participant.calls);
            }
            nodes.get(0).advance(Duration.ofMinutes(2));
            for (int node = 0; node < 3; node++) {
                assertThat(nodes.get(node).counters().routeResyncs.sum()).isZero();
            }
        }

        private void act(Participant participant) {
            switch (random.nextInt(12)) {
                case 0 -> cutRandomChannel();
                case 1 -> reconnect();
                case 2, 3, 4 -> yieldAll(participant);
                case 5, 6, 7 ->
                        participant.client.publish(
                                TOPIC, participant.client.session(), ++participant.sequence);
                case 8 -> call(participant, "com.example.shared");
                default ->
                        call(
                                participant,
                                participants.get(random.nextInt(participants.size())).procedure);
            }
        }

        private static void call(Participant participant, String procedure) {
            participant.calls++;
            participant.client.call(
                    procedure, participant.client.session(), ++participant.sequence);
        }

        private static void yieldAll(Participant participant) {
            participant.pendingInvocations.forEach(
                    invocation -> participant.client.yield(invocation));
            participant.pendingInvocations.clear();
        }

        private void cutRandomChannel() {
            List<InMemoryChannel> channels = nodes.get(random.nextInt(2)).channels();
            if (!channels.isEmpty()) {
                channels.get(random.nextInt(channels.size())).disconnect();
            }
        }

        private void reconnect() {
            RouterKit firstNode = nodes.get(0);
            firstNode.link(nodes.get(1));
        }

        private static void receiveAll(Participant participant) {
            byte[] message;
            while ((message = participant.client.connection().pollSent()) != null) {
                participant.onMessage(participant.client.decode(message));
            }
        }
    }
}
