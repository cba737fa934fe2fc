package io.patchbay.net;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * The byte and frame counters of a listener, striped by event loop. Any thread may read them; each
 * stripe must be written only on its loop.
 */
public final class TrafficCounters {
    private final PerLoop[] loops;

    public TrafficCounters(EventLoops loops) {
        this.loops = new PerLoop[loops.count()];
        Arrays.setAll(this.loops, index -> new PerLoop());
    }

    public PerLoop forLoop(NettyLoop loop) {
        return loops[loop.index()];
    }

    public long bytesReceived() {
        return sum(loop -> loop.bytesIn);
    }

    public long bytesSent() {
        return sum(loop -> loop.bytesOut);
    }

    public long framesReceived() {
        return sum(loop -> loop.framesIn);
    }

    public long framesSent() {
        return sum(loop -> loop.framesOut);
    }

    private long sum(Function<PerLoop, AtomicLong> count) {
        return Arrays.stream(loops).map(count).mapToLong(AtomicLong::get).sum();
    }

    /** The counters of one event loop. With a single writer, no atomic addition is needed. */
    public static final class PerLoop {
        private final AtomicLong bytesIn = new AtomicLong();
        private final AtomicLong bytesOut = new AtomicLong();
        private final AtomicLong framesIn = new AtomicLong();
        private final AtomicLong framesOut = new AtomicLong();

        private PerLoop() {}

        public void received(int bytes) {
            add(bytesIn, bytes);
        }

        public void delivered(int frames) {
            add(framesIn, frames);
        }

        /** Counts one sent frame of the given size, including its header. */
        public void sent(int frameBytes) {
            add(bytesOut, frameBytes);
            add(framesOut, 1);
        }

        private static void add(AtomicLong count, long delta) {
            count.setOpaque(count.getPlain() + delta);
        }
    }
}
