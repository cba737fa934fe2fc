package io.patchbay.transport.rawsocket;

import io.netty.channel.Channel;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.net.EventLoops;
import io.patchbay.net.ListenerSettings;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.SocketListener;
import io.patchbay.net.TransportCounters;
import io.patchbay.wamp.WampError;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A reconfigurable listener for RawSocket connections. Thread-safe unless noted otherwise. */
final class RawSocketListener {
    private static final Logger LOG = LoggerFactory.getLogger(RawSocketListener.class);

    /** The time allowed for sessions to end when the listener closes. */
    private static final Duration SHUTDOWN_GRACE_PERIOD = Duration.ofSeconds(2);

    private final EventLoops loops;
    private final ConnectionAcceptor acceptor;
    private final TransportCounters counters;
    private long droppedBefore;
    private volatile RawSocketSettings settings;
    private volatile SocketListener listener;

    /**
     * Creates the listener and blocks until it is bound.
     *
     * @throws ConfigException if a setting cannot be applied, such as a port that is in use
     */
    RawSocketListener(EventLoops loops, ConnectionAcceptor acceptor, RawSocketSettings settings) {
        this.loops = loops;
        this.acceptor = acceptor;
        this.counters = new TransportCounters(loops, "rawsocket", HandshakeError.values());
        this.settings = settings;
        this.listener = SocketListener.open(loops, settings.listener(), this::accept);
    }

    /**
     * Applies new settings. The message limit and timeouts apply to new connections. Any change to
     * the {@link ListenerSettings} rebinds the listener and closes its sessions.
     *
     * @throws ConfigException if the settings cannot be applied; the previous ones then stay active
     */
    synchronized void reconfigure(RawSocketSettings next) {
        RawSocketSettings previous = settings;
        settings = next;
        if (!next.listener().equals(previous.listener())) {
            try {
                rebind(next.listener());
            } catch (ConfigException e) {
                settings = previous;
                throw e;
            }
        } else if (!next.equals(previous)) {
            LOG.info("{}: updated limits and timeouts apply to new connections", name());
        }
    }

    synchronized void close() {
        listener.close(WampError.SYSTEM_SHUTDOWN, SHUTDOWN_GRACE_PERIOD);
    }

    String name() {
        return settings.listener().name();
    }

    List<SocketAddress> addresses() {
        return listener.addresses();
    }

    void stopAccepting() {
        listener.stopAccepting();
    }

    synchronized void collect(Sink sink) {
        long dropped = droppedBefore + listener.dropped();
        counters.collect(sink, name(), listener.connections(), dropped);
    }

    TransportCounters counters() {
        return counters;
    }

    ConnectionAcceptor acceptor() {
        return acceptor;
    }

    NettyLoop loop(Channel channel) {
        return loops.loop(channel.eventLoop());
    }

    /** Returns the serializer with the given RawSocket ID, if it is currently registered. */
    Optional<Serializer> serializer(int rawSocketId) {
        for (Serializer serializer : acceptor.serializers()) {
            if (serializer.rawSocketId() == rawSocketId) {
                return Optional.of(serializer);
            }
        }
        return Optional.empty();
    }

    private void rebind(ListenerSettings next) {
        SocketListener old = listener;
        listener = next.collidesWith(old.settings()) ? replace(old, next) : open(next);
        droppedBefore += old.dropped();
        old.close(WampError.SYSTEM_SHUTDOWN, SHUTDOWN_GRACE_PERIOD);
    }

    private SocketListener replace(SocketListener old, ListenerSettings next) {
        old.stopAccepting();
        try {
            return open(next);
        } catch (ConfigException e) {
            old.startAccepting();
            throw e;
        }
    }

    private SocketListener open(ListenerSettings next) {
        return SocketListener.open(loops, next, this::accept);
    }

    private void accept(SocketListener acceptedBy, Channel channel, boolean overLimit) {
        counters.accepted();
        if (acceptedBy.settings().tls().isEmpty()) {
            channel.config().setRecvByteBufAllocator(loop(channel).readBuffers());
        }
        channel.pipeline().addLast(new ServerHandshake(this, acceptedBy, settings, overLimit));
    }
}
