package io.patchbay.http.server;

import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.http.stream.RequestBodyBudget;
import io.patchbay.net.EventLoops;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The state of a listener as seen by one accepted connection and its HTTP/2 streams.
 *
 * @param settings the settings at the time the connection was accepted
 * @param overLimit whether to respond with 503 because the connection limit is exceeded
 * @param isBoundToLoopback whether the accepting socket listens only on a loopback address
 * @param connectionInfo supplies the connection info; called on the connection's event loop
 */
record ListenerContext(
        EventLoops loops,
        RouteTable routeTable,
        HttpCounters counters,
        RequestBodyBudget budget,
        ConnectionSettings settings,
        boolean overLimit,
        boolean isBoundToLoopback,
        Supplier<ConnectionInfo> connectionInfo) {

    /** Caches the connection info, which is expensive to compute with TLS. */
    ListenerContext {
        Supplier<ConnectionInfo> source = connectionInfo;
        var cache = new AtomicReference<ConnectionInfo>();
        connectionInfo = () -> cache.updateAndGet(info -> info == null ? source.get() : info);
    }

    HttpLimits limits() {
        return settings.limits();
    }
}
