package io.patchbay.transport.websocket;

import io.patchbay.net.NettyLoop;

import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Creates the compression state of connections. Without context takeover, all connections of an
 * event loop share one deflater and inflater, so idle connections need no compression memory.
 */
final class PerMessageDeflateFactory implements AutoCloseable {
    private final AtomicReferenceArray<MessageDeflater> deflaters;
    private final AtomicReferenceArray<MessageInflater> inflaters;

    PerMessageDeflateFactory(int loopCount) {
        deflaters = new AtomicReferenceArray<>(loopCount);
        inflaters = new AtomicReferenceArray<>(loopCount);
    }

    /** Creates the state for one connection. Must be called on the given event loop. */
    PerMessageDeflate create(NettyLoop loop, CompressionSettings settings) {
        return settings.contextTakeover()
                ? new PerMessageDeflate(
                        new MessageDeflater(),
                        new MessageInflater(),
                        settings.thresholdBytes(),
                        true)
                : shared(loop, settings.thresholdBytes());
    }

    private PerMessageDeflate shared(NettyLoop loop, int thresholdBytes) {
        int index = loop.index();
        if (deflaters.get(index) == null) {
            deflaters.set(index, new MessageDeflater());
            inflaters.set(index, new MessageInflater());
        }
        return new PerMessageDeflate(
                deflaters.get(index), inflaters.get(index), thresholdBytes, false);
    }

    /** Releases the shared deflaters and inflaters. All connections must already be closed. */
    @Override
    public void close() {
        for (int i = 0; i < deflaters.length(); i++) {
            if (deflaters.get(i) != null) {
                deflaters.get(i).close();
                inflaters.get(i).close();
            }
        }
    }
}
