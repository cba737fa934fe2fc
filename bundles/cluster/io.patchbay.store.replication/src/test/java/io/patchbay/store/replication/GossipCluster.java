package io.patchbay.store.replication;

import static io.patchbay.testsupport.Timeouts.await;

import io.patchbay.cluster.swim.SwimGossip;
import io.patchbay.cluster.swim.SwimProtocol;
import io.patchbay.spi.cluster.Node;
import io.patchbay.store.replication.InProcessCluster.Member;
import io.patchbay.store.replication.replica.DisseminationSettings;
import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.ClusterMessageHandler;
import io.scalecube.cluster.transport.api.Message;
import io.scalecube.cluster.transport.api.MessageCodec;
import io.scalecube.cluster.transport.api.Transport;

import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;

/**
 * Replicating nodes that gossip through ScaleCube with the router's settings and codecs. Only the
 * network and the disks are replaced.
 */
final class GossipCluster implements AutoCloseable {
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(10);
    private static final String PORT = ":18086";

    private final InProcessCluster nodes;
    private final List<Member> members = new ArrayList<>();
    private final List<Cluster> scaleCubes = new ArrayList<>();
    private final Map<String, InMemoryTransport> transports = new ConcurrentHashMap<>();
    private final LongAdder scaleCubeBytes = new LongAdder();

    /** Starts the nodes, and waits until all of them have the same records. */
    GossipCluster(int size, DisseminationSettings dissemination) {
        nodes = new InProcessCluster(dissemination);
        for (int i = 0; i < size; i++) {
            start(nameOf(i));
        }
        await().atMost(STARTUP_TIMEOUT)
                .until(() -> scaleCubes.stream().allMatch(it -> it.members().size() == size));
        nodes.connectAll();
        await().atMost(STARTUP_TIMEOUT).until(() -> members.stream().allMatch(this::hasJoined));
    }

    private static String nameOf(int index) {
        return "patchbay-%03d".formatted(index);
    }

    private boolean hasJoined(Member member) {
        return member.hasStore()
                && member.localStore().map("replication.members").size() == members.size();
    }

    private void start(String name) {
        Member member = nodes.start(name);
        members.add(member);
        var gossip = new SwimGossip();
        member.replication().bindGossip(gossip);
        var transport = new InMemoryTransport(name + PORT);
        transports.put(transport.address, transport);
        ClusterMessageHandler handler =
                new ClusterMessageHandler() {
                    @Override
                    public void onGossip(Message message) {
                        gossip.onGossip(message);
                    }
                };
        ClusterImpl configured =
                SwimProtocol.createCluster(
                                new Node(name, 1), transport, nameOf(0) + PORT, RESUME_TIMEOUT)
                        .transport(
                                config -> {
                                    transport.codec = config.messageCodec();
                                    return config;
                                });
        Cluster started = configured.handler(created -> handler).startAwait();
        scaleCubes.add(started);
        gossip.attach(started);
    }

    List<Member> members() {
        return members;
    }

    /** Returns the bytes that ScaleCube has sent on all nodes. */
    long scaleCubeBytes() {
        return scaleCubeBytes.sum();
    }

    /** Returns the bytes that all nodes have sent on replication channels. */
    long channelBytes() {
        return nodes.channelBytes();
    }

    @Override
    public void close() {
        nodes.close();
        transports.values().forEach(transport -> transport.isStopped = true);
        scaleCubes.forEach(Cluster::shutdown);
        scaleCubes.forEach(it -> it.onShutdown().block(STARTUP_TIMEOUT));
        transports.values().forEach(transport -> transport.inbound.shutdown());
    }

    private final class InMemoryTransport implements Transport {
        private final String address;
        private final ExecutorService inbound =
                Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
        private final Sinks.Many<Message> received = Sinks.many().multicast().directBestEffort();
        private volatile MessageCodec codec;
        private volatile boolean isStopped;

        InMemoryTransport(String address) {
            this.address = address;
        }

        @Override
        public String address() {
            return address;
        }

        @Override
        public Mono<Transport> start() {
            return Mono.just(this);
        }

        @Override
        public Mono<Void> stop() {
            return Mono.fromRunnable(() -> isStopped = true);
        }

        @Override
        public boolean isStopped() {
            return isStopped;
        }

        @Override
        public Mono<Void> send(String target, Message message) {
            return Mono.fromCallable(
                    () -> {
                        var bytes = new ByteArrayOutputStream();
                        codec.serialize(message, bytes);
                        scaleCubeBytes.add(bytes.size());
                        transports.get(target).receive(bytes.toByteArray());
                        return null;
                    });
        }

        private void receive(byte[] bytes) {
            if (!isStopped) {
                inbound.submit(
                        () ->
                                received.tryEmitNext(
                                        codec.deserialize(new ByteArrayInputStream(bytes))));
            }
        }

        @Override
        public Mono<Message> requestResponse(String target, Message request) {
            Mono<Message> response =
                    listen().filter(it -> request.correlationId().equals(it.correlationId()))
                            .next();
            return Mono.firstWithSignal(response, send(target, request).then(Mono.never()));
        }

        @Override
        public Flux<Message> listen() {
            return received.asFlux().onBackpressureBuffer();
        }
    }
}
