package io.patchbay.cluster.swim;

import io.patchbay.cluster.link.ClusterLinkManager;
import io.patchbay.cluster.wire.LinkConnection;
import io.scalecube.cluster.transport.api.Message;
import io.scalecube.cluster.transport.api.Transport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import reactor.core.publisher.BufferOverflowStrategy;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Carries SWIM messages over the control connections, so that they are authenticated and need no
 * separate port. Thread-safe.
 */
final class SwimTransport implements Transport {
    private static final Logger LOG = LoggerFactory.getLogger(SwimTransport.class);
    private static final int MAX_BUFFERED_MESSAGES = 10_000;

    static {
        // Expected when a node leaves while a request to it is pending.
        Hooks.onErrorDropped(
                error -> LOG.debug("Ignoring a late error from a SWIM request", error));
    }

    private final ClusterLinkManager links;
    private final SwimCodec codec = new SwimCodec();
    private final Sinks.Many<Message> received = Sinks.many().multicast().directBestEffort();
    private volatile boolean stopped;

    SwimTransport(ClusterLinkManager links) {
        this.links = links;
    }

    /** Decodes and emits a message. Emissions from all links are serialized. */
    void receive(byte[] data, int offset, int length) throws IOException {
        Message message = codec.decode(data, offset, length);
        links.executeSerially(() -> received.tryEmitNext(message));
    }

    @Override
    public String address() {
        return links.self().address();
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
        return Mono.create(sink -> send(address, message, sink));
    }

    private void send(String address, Message message, MonoSink<Void> sink) {
        var disposed = new AtomicBoolean();
        sink.onDispose(() -> disposed.set(true));
        CompletableFuture<LinkConnection> connected = links.controlConnection(address);
        connected.whenComplete(
                (control, failure) -> {
                    if (disposed.get()) {
                        return; // the subscriber has cancelled
                    }
                    if (failure != null) {
                        sink.error(failure);
                    } else {
                        control.sendSwim(codec.encode(message));
                        sink.success();
                    }
                });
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
