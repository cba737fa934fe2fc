package io.patchbay.core;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.intercept.InterceptorRegistry;
import io.patchbay.core.intercept.InterceptorTable;
import io.patchbay.core.runtime.LoopRegistry;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.core.session.RouterHost;
import io.patchbay.support.concurrent.HybridLogicalClock;
import io.patchbay.support.plugin.Providers;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/** The settings, serializers, plug-ins and counters shared by all sessions. Thread-safe. */
final class RouterContext implements RouterHost {
    /**
     * Commonly deployed serializers. The first serializer in the resulting order encodes payloads
     * that have no format of their own.
     */
    private static final List<String> PREFERRED_SERIALIZERS = List.of("json", "cbor", "msgpack");

    private static final Comparator<Serializer> SERIALIZER_ORDER =
            Comparator.comparing(serializer -> -PREFERRED_SERIALIZERS.indexOf(serializer.name()));

    private final Providers<Serializer> serializers = new Providers<>(Serializer.class);
    private final AuthorizerRegistry authorizers = new AuthorizerRegistry(this::isStopping);
    private final InterceptorRegistry interceptors = new InterceptorRegistry(this::isStopping);
    private final LoopRegistry loops;
    private final RouterCounters counters = new RouterCounters();

    private final HybridLogicalClock clock = HybridLogicalClock.ofMicros(InstantSource.system());
    private volatile CoreSettings settings = CoreSettings.DEFAULT;
    private volatile SessionLimits channelLimits =
            settings.limits().withOutboundBytes(settings.peerOutboundBytes());
    private volatile List<Serializer> orderedSerializers = List.of();
    private volatile boolean draining;
    private volatile boolean isHandingOver;

    RouterContext(ObjLongConsumer<Uri> taskTimeListener) {
        this.loops = new LoopRegistry(taskTimeListener);
    }

    CoreSettings settings() {
        return settings;
    }

    void setSettings(CoreSettings newSettings) {
        settings = newSettings;
        channelLimits = newSettings.limits().withOutboundBytes(newSettings.peerOutboundBytes());
    }

    /** A decommissioned node stops without draining, because its sessions have ended. */
    private boolean isStopping() {
        return isDraining() || isHandingOver();
    }

    void startDraining() {
        draining = true;
    }

    LoopRegistry loops() {
        return loops;
    }

    void addSerializer(Serializer serializer, Map<String, Object> properties) {
        serializers.add(
                serializer,
                properties,
                added -> {
                    // Negotiation calls these for every client, so a failure must exclude the
                    // serializer.
                    added.subprotocol();
                    added.rawSocketId();
                    return added.name();
                });
        orderSerializers();
    }

    private synchronized void orderSerializers() {
        orderedSerializers =
                serializers.asMap().values().stream().sorted(SERIALIZER_ORDER).toList();
    }

    /** Removes a serializer and returns the formats that sessions may use for it. */
    List<Serializer> removeSerializer(Serializer serializer) {
        List<Serializer> removed = serializers.remove(serializer);
        orderSerializers();
        return Stream.concat(removed.stream(), Stream.of(serializer)).toList();
    }

    @Override
    public Collection<Serializer> serializers() {
        return orderedSerializers;
    }

    @Override
    public @Nullable Serializer serializer(String name) {
        return serializers.get(name);
    }

    @Override
    public LoopState acquireLoop(EventLoopExecutor loop) {
        return loops.acquire(loop);
    }

    @Override
    public void releaseLoop(LoopState state) {
        loops.release(state);
    }

    @Override
    public SessionLimits limits() {
        return settings.limits();
    }

    @Override
    public SessionLimits channelLimits() {
        return channelLimits;
    }

    @Override
    public boolean prefersLocalCallees() {
        return settings.balancingScope() == CoreSettings.BalancingScope.NODE;
    }

    @Override
    public HybridLogicalClock clock() {
        return clock;
    }

    @Override
    public RouterCounters counters() {
        return counters;
    }

    @Override
    public List<Authorizer> authorizers() {
        return authorizers.active();
    }

    @Override
    public CompletableFuture<Void> authorizersAvailable() {
        return authorizers.available();
    }

    AuthorizerRegistry authorizerRegistry() {
        return authorizers;
    }

    @Override
    public InterceptorTable interceptors() {
        return interceptors.table();
    }

    InterceptorRegistry interceptorRegistry() {
        return interceptors;
    }

    /**
     * Returns a future that is complete unless new sessions would be refused by a starting plug-in.
     */
    CompletableFuture<Boolean> pluginsDeployed() {
        CompletableFuture<Boolean> deployed = authorizers.deployed();
        return deployed.isDone() ? interceptors.started() : deployed;
    }

    @Override
    public boolean isDraining() {
        return draining;
    }

    void setHandingOver(boolean value) {
        isHandingOver = value;
    }

    @Override
    public boolean isHandingOver() {
        return isHandingOver;
    }
}
