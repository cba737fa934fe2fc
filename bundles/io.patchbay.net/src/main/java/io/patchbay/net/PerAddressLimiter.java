package io.patchbay.net;

import io.netty.channel.Channel;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Limits the number of open connections per client address. Thread-safe. */
final class PerAddressLimiter {
    /**
     * IPv6 clients are grouped by /64 prefix, because one usually controls all of it (RFC 6177
     * section 2).
     */
    private static final int IPV6_PREFIX_BYTES = 8;

    private final Map<InetAddress, Integer> connections = new HashMap<>();

    /** Counts a connection until it closes. Returns false if it would exceed the limit. */
    boolean admit(Channel channel, SocketAddress client, int maxConnections) {
        if (!(client instanceof InetSocketAddress inet) || inet.getAddress() == null) {
            return true;
        }
        InetAddress source = network(inet.getAddress());
        synchronized (connections) {
            if (connections.merge(source, 1, Integer::sum) > maxConnections) {
                release(source);
                return false;
            }
        }
        channel.closeFuture().addListener(closed -> release(source));
        return true;
    }

    private void release(InetAddress source) {
        synchronized (connections) {
            connections.computeIfPresent(source, (key, count) -> count == 1 ? null : count - 1);
        }
    }

    private static InetAddress network(InetAddress address) {
        if (!(address instanceof Inet6Address)) {
            return address;
        }
        byte[] bytes = address.getAddress();
        Arrays.fill(bytes, IPV6_PREFIX_BYTES, bytes.length, (byte) 0);
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e); // unreachable: the length is valid
        }
    }
}
