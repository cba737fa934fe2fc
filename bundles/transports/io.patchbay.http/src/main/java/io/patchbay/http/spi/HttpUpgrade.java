package io.patchbay.http.spi;

import io.netty.channel.ChannelHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.net.ShutdownEvent;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Map;

/**
 * Upgrades HTTP connections to another protocol, such as WebSocket. Register it as a service with
 * the {@link HttpRoute#LISTENER} property. A listener stays open while an upgrade is mounted on it.
 *
 * <p>The registering bundle owns the upgraded connections and must close them when it stops.
 */
@ConsumerType
public interface HttpUpgrade {
    /**
     * Returns an exact path such as {@code /ws}, or a prefix that ends with {@code /*} and matches
     * all paths below it.
     */
    String path();

    /**
     * Handles a request for the path, regardless of its method and headers. Called on the
     * connection's event loop; must not block.
     */
    Result handle(HttpRequest request);

    /** The result of an upgrade request. */
    sealed interface Result {}

    /** Rejects the upgrade with the given response; the connection continues to use HTTP. */
    record Rejected(HttpResponse response) implements Result {}

    /**
     * Accepts the upgrade. The listener responds with 101, the given headers and {@code connection:
     * upgrade}, and replaces all HTTP handlers with {@code handler}.
     *
     * <p>The handler is added while the channel is active and receives every byte that follows the
     * request. It must handle {@link ShutdownEvent} and must not retain inbound buffers.
     */
    record Accepted(Map<String, String> headers, ChannelHandler handler) implements Result {}
}
