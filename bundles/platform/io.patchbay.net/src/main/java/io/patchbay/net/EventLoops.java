package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.internal.PlatformDependent;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.support.concurrent.LoopWatchdog;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.support.memory.PressureAction;
import io.patchbay.support.reload.LiveSettings;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * The event loops shared by all connections, with one thread each. The same loops also accept
 * connections, so there is no separate boss group. Thread-safe.
 */
@Component(
        name = EventLoops.PID,
        configurationPid = EventLoops.PID,
        immediate = true,
        service = {EventLoops.class, MetricSource.class})
public final class EventLoops implements MetricSource {
    public static final String PID = "io.patchbay.net";

    private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);

    private static final int STOP_TIMEOUT_S = 5;

    private final IoTransport transport;
    private final MultiThreadIoEventLoopGroup group;
    private final IdentityHashMap<EventExecutor, NettyLoop> loops = new IdentityHashMap<>();
    private final List<ListenerRegistration> watches;
    private final LiveSettings<NetSettings> liveSettings = new LiveSettings<>(NetSettings.class);
    private final NetSettings settings;
    private final MemoryBudget unauthenticatedBudget;
    private final ConnectionLimiter connections =
            new ConnectionLimiter(HostLimits.maxConnections());

    @Activate
    public EventLoops(Map<String, Object> properties) {
        settings = liveSettings.load(properties);
        transport = selectTransport(settings.transport());
        int count = loopCount(settings.threads(), MemoryPolicy.maxEventLoops());
        // Routing holds a message twice: as it was received, and detached.
        var largeMessages = new LargeMessageLimiter(MemoryPolicy.DOCUMENT.bytes() / 2);
        var threads = Threads.detached(new DefaultThreadFactory("patchbay-loop"));
        group = new MultiThreadIoEventLoopGroup(count, threads, transport.ioHandlers());
        for (EventExecutor executor : group) {
            loops.put(
                    executor,
                    new NettyLoop(
                            (EventLoop) executor, transport, loops.size(), count, largeMessages));
            // A thread that started later could inherit a plug-in's context class loader.
            executor.execute(() -> {});
        }
        unauthenticatedBudget =
                NodeMemory.SHARED.newUnauthenticatedBudget(unauthenticatedBytes(settings));
        NodeMemory.SHARED.setLimit(nodeBytes());
        watches = loops.values().stream().map(LoopWatchdog::watch).toList();
        LOG.info("Started {} event loops using {}", loops.size(), transport.name());
    }

    static int loopCount(int configured, int max) {
        int wanted = configured == 0 ? Runtime.getRuntime().availableProcessors() : configured;
        int count = Math.min(wanted, max);
        if (count < configured) {
            LOG.warn(
                    "io.threads is {}, but the heap allows only {} event loops", configured, count);
        }
        return count;
    }

    /** Only validates the file, because all of its settings require a restart. */
    @Modified
    void modified(Map<String, Object> properties) {
        liveSettings.update(properties, changed -> {});
    }

    /** Stops the threads. All channels must already be closed. */
    @Deactivate
    public synchronized void close() {
        liveSettings.close();
        watches.forEach(ListenerRegistration::close);
        Future<?> stopped = group.shutdownGracefully(0, STOP_TIMEOUT_S, TimeUnit.SECONDS);
        if (stopped.awaitUninterruptibly(STOP_TIMEOUT_S, TimeUnit.SECONDS)) {
            loops.values().forEach(NettyLoop::release);
        } else {
            LOG.warn("Timed out stopping the event loops");
        }
    }

    /** Returns the budget that unauthenticated connections and requests of all listeners share. */
    public MemoryBudget unauthenticatedBudget() {
        return unauthenticatedBudget;
    }

    @Override
    public void collect(Sink sink) {
        sink.counter(
                "patchbay_event_loop_blocked_total",
                "Times that an event loop was blocked for over a second",
                (double) LoopWatchdog.blockedCount());
        sink.gauge(
                "patchbay_unauthenticated_bytes",
                "Estimated memory held for unauthenticated connections and requests",
                (double) unauthenticatedBudget.used());
        sink.gauge(
                "patchbay_unauthenticated_limit_bytes",
                "Memory budget for unauthenticated connections and requests",
                (double) unauthenticatedBudget.limit());
        sink.counter(
                "patchbay_unauthenticated_shed_total",
                "Unauthenticated connections and requests shed because the budget was exhausted",
                (double) unauthenticatedBudget.count(PressureAction.DISCONNECT));
        MemoryBudget node = NodeMemory.SHARED.root();
        sink.gauge(
                "patchbay_memory_bytes",
                "Estimated memory charged to the node's budget",
                (double) node.used());
        sink.gauge(
                "patchbay_memory_limit_bytes", "Memory budget of the node", (double) node.limit());
        MemoryBudget tls = NodeMemory.SHARED.nativeRoot();
        sink.gauge(
                "patchbay_memory_native_bytes",
                "Estimated native memory of authenticated TLS connections",
                (double) tls.used());
        sink.gauge(
                "patchbay_memory_native_limit_bytes",
                "Budget for that native memory, once a listener uses BoringSSL",
                (double) tls.limit());
        for (PressureAction action : PressureAction.values()) {
            sink.counter(
                    "patchbay_memory_actions_total",
                    "Actions taken because of memory pressure: `back_pressure`, `refuse` or"
                            + " `disconnect`",
                    (double) (node.count(action) + tls.count(action)),
                    "action",
                    action.label());
        }
    }

    /** Returns the limiter that all listeners and HTTP clients share. */
    public ConnectionLimiter connectionLimiter() {
        return connections;
    }

    /** Makes an accepted channel close when its peer becomes unreachable. */
    void detectDeadPeer(Channel channel) {
        if (!settings.deadPeerTimeout().isZero()) {
            try {
                transport.detectDeadPeer().accept(channel, settings.deadPeerTimeout());
            } catch (ChannelException e) {
                LOG.debug("Cannot set TCP keep-alive on {}; ignoring: {}", channel, e.toString());
            }
        }
    }

    /** Returns the group for server and connection channels. */
    public EventLoopGroup workers() {
        return group;
    }

    /** Returns the number of event loops. */
    public int count() {
        return loops.size();
    }

    /** Returns the connection info of a channel whose TLS handshake, if any, has completed. */
    ConnectionInfo connectionInfo(Channel channel, String protocol, String listener) {
        return new ConnectionInfo(
                protocol,
                listener,
                clientAddress(channel),
                channel.pipeline().get(SslHandler.class) != null,
                TlsContext.peerCertificates(channel),
                TlsChannelBindings.of(channel));
    }

    /** Returns the address from the channel's PROXY header, or else its remote address. */
    SocketAddress clientAddress(Channel channel) {
        SocketAddress address = ProxyProtocolHandler.clientAddress(channel);
        return address == null ? new InetSocketAddress(0) : transport.toJdkAddress().apply(address);
    }

    IoTransport transport() {
        return transport;
    }

    /** Returns the next event loop in round-robin order. */
    public NettyLoop next() {
        return loop(group.next());
    }

    /** Returns the event loop of the calling thread, or null if it is another thread. */
    public @Nullable NettyLoop current() {
        for (EventExecutor executor : group) {
            if (executor.inEventLoop()) {
                return loops.get(executor);
            }
        }
        return null;
    }

    /**
     * Returns the unique wrapper of a Netty event loop.
     *
     * @throws IllegalArgumentException if the event loop does not belong to this group
     */
    public NettyLoop loop(EventLoop eventLoop) {
        NettyLoop loop = loops.get(eventLoop);
        if (loop == null) {
            throw new IllegalArgumentException(
                    "Event loop does not belong to this group: " + eventLoop);
        }
        return loop;
    }

    private static long unauthenticatedBytes(NetSettings settings) {
        long configured = settings.unauthenticatedBytes();
        return configured == 0 ? MemoryPolicy.UNAUTHENTICATED.of(nodeBytes()) : configured;
    }

    private static long nodeBytes() {
        return MemoryPolicy.nodeBytes(PlatformDependent.maxDirectMemory());
    }

    private static IoTransport selectTransport(NetSettings.Transport choice) {
        try {
            return choice == NetSettings.Transport.NIO
                    ? IoTransport.nio()
                    : EpollTransport.create();
        } catch (LinkageError e) {
            LOG.info(
                    "The native epoll transport is unavailable: {}",
                    Objects.toString(e.getCause(), e.toString()));
            if (choice == NetSettings.Transport.EPOLL) {
                throw new ConfigException(
                        PID + ".cfg",
                        "io.transport",
                        "epoll",
                        "auto or nio, because epoll is unavailable");
            }
            return IoTransport.nio();
        }
    }
}
