package io.patchbay.transport.websocket;

import io.patchbay.net.NettyLoop;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Creates the compression state of connections. Without context takeover, all connections of an
 * event loop share one deflater and inflater, so idle connections need no compression memory.
 */
final class PerMessageDeflateFactory implements AutoCloseable {
    private final Map<NettyLoop, MessageDeflater> deflaters = new ConcurrentHashMap<>();
    private final Map<NettyLoop, MessageInflater> inflaters = new ConcurrentHashMap<>();

    /** Creates the state for one connection. Must be called on the given event loop. */
    PerMessageDeflate create(NettyLoop loop, CompressionSettings settings) {
        int threshold = settings.thresholdBytes();
        if (settings.contextTakeover()) {
            return new PerMessageDeflate(
                    new MessageDeflater(),
                    new MessageInflater(),
                    loop.largeMessages(),
                    threshold,
                    true);
        }
        MessageDeflater deflater = deflaters.computeIfAbsent(loop, key -> new MessageDeflater());
        MessageInflater inflater = inflaters.computeIfAbsent(loop, key -> new MessageInflater());
        return new PerMessageDeflate(deflater, inflater, loop.largeMessages(), threshold, false);
    }

    /** Releases the shared deflaters and inflaters. All connections must already be closed. */
    @Override
    public void close() {
        deflaters.values().forEach(MessageDeflater::close);
        inflaters.values().forEach(MessageInflater::close);
    }
}
