package io.patchbay.cluster.swim;

import io.patchbay.cluster.link.ClusterLinkManager;
import io.scalecube.cluster.transport.api.Message;
import io.scalecube.cluster.transport.api.Transport;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import reactor.core.publisher.BufferOverflowStrategy;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

import java.util.Objects;

/**
 * Carries SWIM messages over the links, so that they are authenticated, need no separate port, and
 * take the same paths as all other traffic. A transport address is {@code name@host:port}; the name
 * selects the link. Thread-safe.
 */
final class SwimTransport implements Transport {
    /** A placeholder seed address that matches any connected node. */
    static final String ANY_NODE = "any:1";

    private static final Logger LOG = LoggerFactory.getLogger(SwimTransport.class);
    private static final int MAX_BUFFERED_MESSAGES = 10_000;

    static {
        // Expected when a node leaves while a request to it is pending.
        Hooks.onErrorDropped(
                error -> LOG.debug("Ignoring a late error from a SWIM request", error));
    }

    private final ClusterLinkManager links;
    private final SwimInbox inbox;
    private final Sinks.Many<Message> received = Sinks.many().multicast().directBestEffort();

    /** ScaleCube's first SYNC message, which lists only this member. */
    private volatile byte @Nullable [] introduction;

    private volatile boolean stopped;

    SwimTransport(ClusterLinkManager links, SwimInbox inbox) {
        this.links = links;
        this.inbox = inbox;
    }

    /**
     * Sends the first SYNC message to another node, which responds with its membership table.
     * ScaleCube has no operation to join after its start.
     */
    void synchronize(String name, String address) {
        byte[] message = introduction;
        if (message != null) {
            links.sendMembershipMessage(name, address, message);
        }
    }

    /** Returns the {@code host:port} part of a transport address. */
    static String advertisedAddress(String address) {
        return address.substring(address.lastIndexOf('@') + 1);
    }

    @Override
    public String address() {
        return links.self().node().name() + "@" + links.self().address();
    }

    @Override
    public Mono<Transport> start() {
        return Mono.just(this);
    }

    @Override
    public Mono<Void> stop() {
        return Mono.fromRunnable(
                () -> {
                    stopped = true;
                    received.tryEmitComplete();
                });
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    @Override
    public Mono<Void> send(String address, Message message) {
        return Mono.fromRunnable(() -> transmit(address, message));
    }

    private void transmit(String address, Message message) {
        String name = address.substring(0, Math.max(0, address.lastIndexOf('@')));
        if (address.equals(ANY_NODE)) {
            if (introduction == null) {
                // Without a correlation ID, ScaleCube treats it like a periodic SYNC.
                introduction = SwimCodec.encode(Message.with(message).correlationId(null).build());
                inbox.open(received::tryEmitNext); // all parts of ScaleCube now listen
            }
            links.sendMembershipMessageToAny(SwimCodec.encode(message));
        } else if (name.isEmpty() || name.equals(links.self().node().name())) {
            throw new IllegalArgumentException("no other node has the address " + address);
        } else {
            links.sendMembershipMessage(
                    name, advertisedAddress(address), SwimCodec.encode(message));
        }
    }

    @Override
    public Mono<Message> requestResponse(String address, Message request) {
        String id = Objects.requireNonNull(request.correlationId());
        Mono<Message> response =
                listen().filter(message -> id.equals(message.correlationId())).next();
        return Mono.firstWithSignal(response, send(address, request).then(Mono.never()));
    }

    @Override
    public Flux<Message> listen() {
        return received.asFlux()
                .onBackpressureBuffer(
                        MAX_BUFFERED_MESSAGES,
                        dropped -> LOG.debug("SWIM receive buffer is full; dropping {}", dropped),
                        BufferOverflowStrategy.DROP_OLDEST);
    }
}
