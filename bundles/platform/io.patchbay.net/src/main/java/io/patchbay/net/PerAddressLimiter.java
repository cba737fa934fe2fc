package io.patchbay.net;

import io.netty.channel.Channel;
import io.patchbay.spi.transport.Cidr;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;

/** Limits the number of open connections per client address. Thread-safe. */
final class PerAddressLimiter {

    private final Map<String, Integer> connections = new HashMap<>();

    /** Counts a connection until it closes. Returns false if it would exceed the limit. */
    boolean admit(Channel channel, SocketAddress client, int maxConnections) {
        if (!(client instanceof InetSocketAddress inet) || inet.getAddress() == null) {
            return true;
        }
        String source = Cidr.clientKey(inet.getAddress());
        synchronized (connections) {
            if (connections.merge(source, 1, Integer::sum) > maxConnections) {
                release(source);
                return false;
            }
        }
        channel.closeFuture().addListener(closed -> release(source));
        return true;
    }

    private void release(String source) {
        synchronized (connections) {
            connections.computeIfPresent(source, (key, count) -> count == 1 ? null : count - 1);
        }
    }
}
