package io.patchbay.support.concurrent;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.support.plugin.PluginGuard;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Reports single-threaded loops that run no task for over a second. It submits a probe task to each
 * loop four times per second, so other tasks cost nothing. Thread-safe.
 *
 * <p>Time is counted in ticks of the watchdog thread. A garbage collection pause or a suspended
 * process delays that thread too, and a delayed tick does not count.
 */
public final class LoopWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(LoopWatchdog.class);
    static final long TICK_NANOS = 250_000_000;
    static final int BLOCKED_TICKS = 4;

    private static final LoopWatchdog SHARED = new LoopWatchdog();
    private static @Nullable ScheduledThreadPoolExecutor timer;

    private final List<Probe> probes = new CopyOnWriteArrayList<>();
    final LongAdder incidents = new LongAdder();
    private long lastTickNanos;

    LoopWatchdog() {}

    /** Watches a loop until the registration is closed. Starts the loop's thread if it is lazy. */
    @SuppressWarnings("FutureReturnValueIgnored") // runs until the timer is shut down
    public static synchronized ListenerRegistration watch(Executor loop) {
        if (timer == null) {
            timer = new ScheduledThreadPoolExecutor(1, Threads.factory("patchbay-watchdog"));
            timer.scheduleWithFixedDelay(
                    () -> SHARED.tick(System.nanoTime()), 0, TICK_NANOS, TimeUnit.NANOSECONDS);
        }
        Probe probe = SHARED.add(loop);
        return () -> unwatch(probe);
    }

    private static synchronized void unwatch(Probe probe) {
        SHARED.probes.remove(probe);
        if (SHARED.probes.isEmpty() && timer != null) {
            timer.shutdown();
            timer = null;
        }
    }

    /** Returns how often a loop was found blocked. */
    public static long blockedCount() {
        return SHARED.incidents.sum();
    }

    Probe add(Executor loop) {
        var probe = new Probe(loop);
        probes.add(probe);
        return probe;
    }

    synchronized void tick(long nowNanos) {
        boolean isPunctual = nowNanos - lastTickNanos < 2 * TICK_NANOS;
        lastTickNanos = nowNanos;
        probes.forEach(probe -> probe.check(nowNanos, isPunctual));
    }

    /** The state of one loop. The loop's thread writes only the volatile fields. */
    final class Probe implements Runnable {
        private final Executor loop;
        private volatile @Nullable Thread thread;
        private volatile boolean isPending;
        private long submittedNanos;
        private int missedTicks;

        Probe(Executor loop) {
            this.loop = loop;
        }

        @Override
        public void run() {
            thread = Thread.currentThread();
            isPending = false;
        }

        void check(long nowNanos, boolean isPunctual) {
            Thread watched = thread;
            if (isPending) {
                if (watched != null && isPunctual && ++missedTicks == BLOCKED_TICKS) {
                    report(watched);
                }
                return;
            }
            if (watched != null && missedTicks >= BLOCKED_TICKS) {
                LOG.info(
                        "Event loop {} recovered after about {} ms",
                        watched.getName(),
                        TimeUnit.NANOSECONDS.toMillis(nowNanos - submittedNanos));
            }
            missedTicks = 0;
            submittedNanos = nowNanos;
            isPending = true;
            try {
                loop.execute(this);
            } catch (RejectedExecutionException fullOrStopped) {
                isPending = false;
            }
        }

        private void report(Thread blocked) {
            var trace = new Exception("stack of " + blocked.getName());
            trace.setStackTrace(blocked.getStackTrace());
            incidents.increment();
            LOG.warn(
                    "Event loop {} has been blocked for over a second by {}",
                    blocked.getName(),
                    PluginGuard.responsibleFor(trace.getStackTrace()),
                    trace);
        }
    }
}
