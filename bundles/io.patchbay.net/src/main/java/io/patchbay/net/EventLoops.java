package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.internal.PlatformDependent;
import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.metrics.MetricSource;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.osgi.service.metatype.annotations.Option;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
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
@Designate(ocd = EventLoops.Config.class)
public final class EventLoops implements MetricSource {
    public static final String PID = "io.patchbay.net";

    private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);
    private static final String LOOPS = "io.threads";
    private static final String NATIVE = "io.transport";
    private static final String UNAUTHENTICATED_LIMIT = "unauthenticated.limit.bytes";
    private static final long MIN_UNAUTHENTICATED_LIMIT = 1 << 20;
    private static final int DEFAULT_MEMORY_DIVISOR = 6;
    private static final int MAX_LOOPS = 1024;
    private static final int STOP_TIMEOUT_S = 5;

    /** All configuration keys are read at router startup. */
    @ObjectClassDefinition(name = "Event loops")
    public @interface Config {
        @AttributeDefinition(description = "Number of event loops; 0 = one per processor")
        int io_threads() default 0;

        @AttributeDefinition(
                description = "I/O transport; auto = epoll if available, otherwise nio",
                options = {
                    @Option(label = "auto", value = "auto"),
                    @Option(label = "epoll", value = "epoll"),
                    @Option(label = "nio", value = "nio")
                })
        String io_transport() default "auto";

        @AttributeDefinition(
                description = "Memory for all unauthenticated peers; 0 = one sixth of the heap")
        long unauthenticated_limit_bytes() default 0;
    }

    private final IoTransport transport;
    private final MultiThreadIoEventLoopGroup group;
    private final IdentityHashMap<EventExecutor, NettyLoop> loops = new IdentityHashMap<>();
    private final Map<String, Object> settings;
    private final MemoryBudget unauthenticatedBudget;
    private final MemoryBudget inboundBudget =
            new MemoryBudget(
                    "for partially received messages", Runtime.getRuntime().maxMemory() / 3);

    @Activate
    public EventLoops(Map<String, Object> properties) {
        ConfigReader config = ComponentConfig.read(PID, Config.class, properties);
        settings = values(config);
        int count = config.getInt(LOOPS, 0, MAX_LOOPS);
        transport = transport(config);
        group = group(count == 0 ? Runtime.getRuntime().availableProcessors() : count, transport);
        group.forEach(
                executor -> loops.put(executor, new NettyLoop((EventLoop) executor, loops.size())));

        unauthenticatedBudget =
                new MemoryBudget(UNAUTHENTICATED_LIMIT, unauthenticatedLimit(config));
        LOG.info("Started {} event loops using {}", loops.size(), transport.name());
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            ConfigReader config = ComponentConfig.read(PID, Config.class, properties);
            if (!settings.equals(values(config))) {
                LOG.warn("{}: event loop changes take effect after a restart", config.source());
            }
        } catch (ConfigException e) {
            LOG.error("{}; keeping the previous configuration", e.getMessage());
        }
    }

    /** Stops the threads. All channels must already be closed. */
    @Deactivate
    public synchronized void close() {
        Future<?> stopped = group.shutdownGracefully(0, STOP_TIMEOUT_S, TimeUnit.SECONDS);
        if (stopped.awaitUninterruptibly(STOP_TIMEOUT_S, TimeUnit.SECONDS)) {
            loops.values().forEach(NettyLoop::release);
        }
    }

    /** Returns the budget that unauthenticated connections and requests of all listeners share. */
    public MemoryBudget unauthenticatedBudget() {
        return unauthenticatedBudget;
    }

    /** Returns the budget for the partially received messages of all established sessions. */
    MemoryBudget inboundBudget() {
        return inboundBudget;
    }

    @Override
    public void collect(Sink sink) {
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
                (double) unauthenticatedBudget.shedCount());
        sink.gauge(
                "patchbay_inbound_buffer_bytes",
                "Memory held for partially received messages of established sessions",
                (double) inboundBudget.used());
        sink.counter(
                "patchbay_inbound_buffer_shed_total",
                "Connections closed because partially received messages exhausted their budget",
                (double) inboundBudget.shedCount());
    }

    /** Returns the group for connection channels. */
    public EventLoopGroup workers() {
        return group;
    }

    /** Returns the group for server channels. */
    public EventLoopGroup acceptors() {
        return group;
    }

    /** Returns the number of event loops. */
    public int count() {
        return loops.size();
    }

    /** Returns the server channel class for TCP. */
    public Class<? extends ServerChannel> serverChannel() {
        return transport.serverChannel();
    }

    /** Returns the channel class for outbound connections. */
    public Class<? extends SocketChannel> socketChannel() {
        return transport.socketChannel();
    }

    /** Returns the server channel class for Unix domain sockets, or empty if unsupported. */
    public Optional<Class<? extends ServerChannel>> unixServerChannel() {
        return Optional.of(transport.unixServerChannel());
    }

    /** Returns a Unix domain socket address of the type that {@link #unixServerChannel} binds. */
    public SocketAddress unixAddress(Path path) {
        return transport.unixAddress(path);
    }

    /** Converts a channel's address to the corresponding JDK type. */
    public SocketAddress toJdkAddress(SocketAddress address) {
        return transport.toJdkAddress(address);
    }

    /** Returns the next event loop in round-robin order. */
    public NettyLoop next() {
        return loop(group.next());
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

    private static Map<String, Object> values(ConfigReader config) {
        return Map.of(
                LOOPS,
                config.getInt(LOOPS, 0, MAX_LOOPS),
                NATIVE,
                config.getChoice(NATIVE, "auto", "epoll", "nio"),
                UNAUTHENTICATED_LIMIT,
                unauthenticatedLimit(config));
    }

    private static long unauthenticatedLimit(ConfigReader config) {
        if (config.getLong(UNAUTHENTICATED_LIMIT, 0, Long.MAX_VALUE) != 0) {
            return config.getLong(UNAUTHENTICATED_LIMIT, MIN_UNAUTHENTICATED_LIMIT, Long.MAX_VALUE);
        }
        long heap = Runtime.getRuntime().maxMemory();
        long direct = PlatformDependent.maxDirectMemory();
        return (direct > 0 ? Math.min(heap, direct) : heap) / DEFAULT_MEMORY_DIVISOR;
    }

    private static MultiThreadIoEventLoopGroup group(int count, IoTransport transport) {
        var threads = new DefaultThreadFactory("patchbay-loop", true);
        return new MultiThreadIoEventLoopGroup(count, threads, transport.ioHandlers());
    }

    private static IoTransport transport(ConfigReader settings) {
        return switch (settings.getChoice(NATIVE, "auto", "epoll", "nio")) {
            case "nio" -> new NioTransport();
            case "epoll" -> epoll(settings);
            default -> isEpollAvailable() ? new EpollTransport() : new NioTransport();
        };
    }

    private static IoTransport epoll(ConfigReader settings) {
        if (!isEpollAvailable()) {
            throw settings.invalid(NATIVE, "auto or nio, because epoll is unavailable");
        }
        return new EpollTransport();
    }

    private static boolean isEpollAvailable() {
        try {
            if (EpollTransport.isAvailable()) {
                return true;
            }
            LOG.info(
                    "epoll is unavailable on this system: {}",
                    EpollTransport.unavailabilityCause().toString());
        } catch (LinkageError missing) {
            LOG.info("epoll is not installed: {}", missing.toString());
        }
        return false;
    }

    void exposeWriteProgress(Channel channel) {
        transport.exposeWriteProgress(channel);
    }
}
