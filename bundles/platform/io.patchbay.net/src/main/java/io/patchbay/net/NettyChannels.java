package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.patchbay.support.log.ClientFailure;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.format.LetterCase;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

import javax.net.ssl.SSLException;

/** Helpers for Netty channels. Thread-safe. */
public final class NettyChannels {
    private static final Logger LOG = LoggerFactory.getLogger(NettyChannels.class);

    private static final AttributeKey<String> CLOSE_CAUSE =
            AttributeKey.valueOf("patchbay.closeCause");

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
        Throwable origin =
                cause instanceof DecoderException && cause.getCause() != null
                        ? cause.getCause()
                        : cause;
        if (origin instanceof NotSslRecordException) {
            // Its message is a dump of the client's data, which may include credentials.
            reportRefusal("TLS", channel, "the client does not use TLS");
        } else if (origin instanceof SSLException) {
            reportRefusal("TLS", channel, systemErrorMessage(origin));
        } else if (origin instanceof IOException) {
            setCloseCause(channel, systemErrorMessage(origin));
        }
    }

    /** Tells operators why a connection is refused before it has reached the router. */
    public static void reportRefusal(String protocol, Channel channel, String reason) {
        ClientFailure.ofConnection(
                        ProxyProtocolHandler.clientAddress(channel),
                        LetterCase.lower(protocol),
                        reason)
                .report();
    }

    /** Records why a channel is being closed, unless it already has a cause. */
    public static void setCloseCause(Channel channel, String cause) {
        channel.attr(CLOSE_CAUSE).setIfAbsent(cause);
    }

    static String closeCause(Channel channel) {
        return Objects.requireNonNullElse(channel.attr(CLOSE_CAUSE).get(), "");
    }

    /** Closes a channel immediately, bypassing its outbound handlers. */
    public static void closeNow(Channel channel) {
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
