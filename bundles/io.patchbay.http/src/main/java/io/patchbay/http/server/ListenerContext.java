package io.patchbay.http.server;

import io.netty.channel.Channel;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.http.message.ForwardedHeaders;
import io.patchbay.http.stream.RequestBodyBudget;
import io.patchbay.net.EventLoops;

import java.util.Map;
import java.util.function.Function;

/**
 * State shared by all connections of a listener.
 *
 * @param loops the event loops of the connections
 * @param forwardedHeaders the policy for proxy headers
 * @param defaultHeaders the headers added to every response that does not set them
 * @param infoProvider returns the connection info of a channel; called on its event loop
 */
record ListenerContext(
        EventLoops loops,
        RouteTable routeTable,
        HttpCounters counters,
        RequestBodyBudget budget,
        HttpLimits limits,
        ForwardedHeaders forwardedHeaders,
        Map<String, String> defaultHeaders,
        Function<Channel, ConnectionInfo> infoProvider) {

    /** Returns a copy with a different connection info provider. */
    ListenerContext withInfoProvider(Function<Channel, ConnectionInfo> provider) {
        return new ListenerContext(
                loops,
                routeTable,
                counters,
                budget,
                limits,
                forwardedHeaders,
                defaultHeaders,
                provider);
    }
}
