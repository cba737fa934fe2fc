package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.patchbay.support.plugin.PluginGuard;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.function.Consumer;

/** Helpers for Netty channels. Thread-safe. */
public final class NettyChannels {
    private static final Logger LOG = LoggerFactory.getLogger(NettyChannels.class);

    private NettyChannels() {}

    /**
     * Returns a sharable handler that runs the action on a channel's event loop and removes itself.
     */
    public static ChannelHandler initializer(Consumer<Channel> action) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                action.accept(channel);
            }
        };
    }

    /** Runs the task immediately if called on the channel's event loop, and queues it otherwise. */
    public static void runOnEventLoop(Channel channel, Runnable task) {
        if (channel.eventLoop().inEventLoop()) {
            task.run();
        } else {
            channel.eventLoop().execute(task);
        }
    }

    /** Returns whether a channel uses TLS. */
    public static boolean isSecure(Channel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    /** Returns whether the network or the peer's input caused a failure, rather than a bug. */
    public static boolean isPeerFailure(Throwable cause) {
        return cause instanceof IOException || cause instanceof DecoderException;
    }

    /**
     * Logs why a connection is being closed: a peer failure at debug level, anything else as an
     * error.
     */
    public static void logFailure(String protocol, Channel channel, Throwable cause) {
        if (isPeerFailure(cause)) {
            logPeerFailure(protocol, channel, cause);
        } else {
            SocketAddress peer = ProxyProtocolHandler.clientAddress(channel);
            PluginGuard.logFailure(
                    LOG,
                    "Closing %s connection with %s after an unexpected error"
                            .formatted(protocol, peer),
                    null,
                    cause);
        }
    }

    /** Logs at debug level that a connection is being closed because of its peer. */
    public static void logPeerFailure(String protocol, Channel channel, Throwable cause) {
        SocketAddress peer = ProxyProtocolHandler.clientAddress(channel);
        LOG.debug("Closing failed {} connection with {}: {}", protocol, peer, cause.toString());
    }

    /** Closes a channel immediately, bypassing its outbound handlers. */
    static void closeNow(Channel channel) {
        channel.eventLoop().execute(() -> channel.unsafe().close(channel.unsafe().voidPromise()));
    }

    /**
     * Returns the operating system's error message without the system call name and error number
     * that native transports prepend.
     */
    static String systemErrorMessage(Throwable cause) {
        String message = Optional.ofNullable(cause.getMessage()).orElse(cause.toString());
        int prefixEnd = message.lastIndexOf("): ");
        return prefixEnd < 0 ? message : message.substring(prefixEnd + 3);
    }
}
