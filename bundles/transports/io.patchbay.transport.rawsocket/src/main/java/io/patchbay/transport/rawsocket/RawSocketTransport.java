package io.patchbay.transport.rawsocket;

import io.netty.channel.Channel;
import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.Transport;
import io.patchbay.net.EventLoops;
import io.patchbay.net.ListenerSettings;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.SocketListener;
import io.patchbay.net.TransportCounters;
import io.patchbay.support.reload.LiveSettings;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;

import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The RawSocket transport component. Each configuration of the factory PID creates one listener.
 */
@Component(
        name = RawSocketTransport.PID,
        configurationPid = RawSocketTransport.PID,
        configurationPolicy = ConfigurationPolicy.OPTIONAL,
        immediate = true,
        service = {Transport.class, MetricSource.class, ReadyCheck.class})
public final class RawSocketTransport implements Transport, MetricSource, ReadyCheck {
    static final String PID = "io.patchbay.transport.rawsocket";

    private final EventLoops loops;
    private final ConnectionAcceptor acceptor;
    private final TransportCounters counters;
    private final SocketListener listener;
    private final LiveSettings<RawSocketListenerSettings> settings =
            new LiveSettings<>(RawSocketListenerSettings.class, ListenerSettings.baseDirectory());
    private volatile String name = "";

    /** With an invalid configuration, the listener stays closed until it is corrected. */
    @Activate
    public RawSocketTransport(
            @Reference EventLoops loops,
            @Reference ConnectionAcceptor acceptor,
            Map<String, Object> properties) {
        this.loops = loops;
        this.acceptor = acceptor;
        this.counters = new TransportCounters(loops, "rawsocket", HandshakeError.values());
        this.listener = new SocketListener(loops, this::accept);
        modified(properties);
    }

    @Modified
    synchronized void modified(Map<String, Object> properties) {
        // The instance started without a configuration is reused for the first one.
        name = "rawsocket-" + ComponentConfig.instanceName(PID, properties);
        String source = ComponentConfig.source(PID, properties);
        settings.update(
                properties,
                next ->
                        listener.configure(
                                next.listener()
                                        .toSettings(
                                                name,
                                                source,
                                                next.host(),
                                                next.port(),
                                                List.of())));
        listener.openOrReport();
    }

    private void accept(SocketListener acceptedBy, Channel channel, boolean overLimit) {
        counters.accepted();
        NettyLoop loop = loops.loop(channel.eventLoop());
        loop.configureReads(channel);
        RawSocketSettings current = settings.get().connection();
        channel.pipeline()
                .addLast(
                        new ServerHandshake(
                                loop, current, counters, acceptor, acceptedBy, overLimit));
    }

    @Deactivate
    void deactivate() {
        listener.close();
        settings.close();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<SocketAddress> addresses() {
        return listener.addresses();
    }

    @Override
    public Map<String, String> urls() {
        return listener.url("rs").map(url -> Map.of(url, "rawsocket")).orElse(Map.of());
    }

    @Override
    public void stopAccepting() {
        listener.stopAccepting();
    }

    @Override
    public void collect(Sink sink) {
        listener.collect(sink);
        counters.collect(sink, name, listener.connections());
    }

    /** Reports ready while the listener is bound, even if the last configuration was rejected. */
    @Override
    public Optional<String> unmetCondition() {
        return listener.unmetCondition(name, settings.error());
    }
}
