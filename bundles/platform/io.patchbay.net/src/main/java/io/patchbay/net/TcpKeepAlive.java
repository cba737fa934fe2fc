package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketOption;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The TCP keep-alive timing that detects a dead peer on an idle connection within a timeout.
 *
 * @param idleS the idle time before the first probe, in seconds
 * @param intervalS the time between probes, in seconds
 */
record TcpKeepAlive(int idleS, int intervalS) {
    static final int PROBES = 4;

    static TcpKeepAlive of(Duration timeout) {
        int half = (int) (timeout.toSeconds() / 2);
        return new TcpKeepAlive(Math.max(1, half), Math.max(1, half / PROBES));
    }

    /** Returns a function that configures NIO sockets, as far as the platform allows. */
    static BiConsumer<Channel, Duration> forNio() {
        Set<SocketOption<?>> supported = supportedOptions();
        return (channel, timeout) -> {
            if (channel instanceof NioSocketChannel) {
                TcpKeepAlive timing = of(timeout);
                supported.forEach(option -> timing.apply(channel, option));
            }
        };
    }

    private static Set<SocketOption<?>> supportedOptions() {
        try (SocketChannel socket = SocketChannel.open()) {
            return socket.supportedOptions();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @SuppressWarnings("unchecked") // All three options have integer values.
    private void apply(Channel channel, SocketOption<?> option) {
        int value =
                switch (option.name()) {
                    case "TCP_KEEPIDLE" -> idleS;
                    case "TCP_KEEPINTERVAL" -> intervalS;
                    case "TCP_KEEPCOUNT" -> PROBES;
                    default -> 0;
                };
        if (value > 0) {
            channel.config().setOption(NioChannelOption.of((SocketOption<Integer>) option), value);
        }
    }
}
