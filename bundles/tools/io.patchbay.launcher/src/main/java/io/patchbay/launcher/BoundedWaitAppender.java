package io.patchbay.launcher;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes events to another appender on a separate thread, so that a hanging disk or pipe does not
 * stop the threads that log. A caller waits briefly for its event, so that a crash loses none.
 * After a timeout, nobody waits for a minute. Events that exceed the queue are dropped, and their
 * number is logged later. Thread-safe.
 */
final class BoundedWaitAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private static final int QUEUE_BYTES = 2 << 20;
    private static final int EVENT_BYTES = 512;
    private static final long NO_WAIT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long STOP_TIMEOUT_SECONDS = 2;

    private final Appender<ILoggingEvent> target;
    private final long maxWaitMillis;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(this::newThread);
    private final Semaphore capacity = new Semaphore(QUEUE_BYTES);
    private final AtomicLong dropped = new AtomicLong();
    private volatile long nextWaitNanos = System.nanoTime();

    BoundedWaitAppender(Appender<ILoggingEvent> target, long maxWaitMillis) {
        this.target = target;
        this.maxWaitMillis = maxWaitMillis;
        setName(target.getName());
    }

    /** The first caller may be a plug-in, whose class loader the thread must not retain. */
    private Thread newThread(Runnable task) {
        Thread thread =
                Thread.ofPlatform().name("patchbay-log-" + getName()).daemon().unstarted(task);
        thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
        return thread;
    }

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        int length = String.valueOf(event.getFormattedMessage()).length();
        int bytes = Math.min(EVENT_BYTES + length, QUEUE_BYTES / 2);
        if (!capacity.tryAcquire(bytes)) {
            dropped.incrementAndGet();
            return;
        }
        var written = new CountDownLatch(1);
        writer.execute(
                () -> {
                    try {
                        target.doAppend(event);
                    } finally {
                        capacity.release(bytes);
                        written.countDown();
                    }
                    reportDrops();
                });
        try {
            if (System.nanoTime() - nextWaitNanos >= 0
                    && !written.await(maxWaitMillis, TimeUnit.MILLISECONDS)) {
                nextWaitNanos = System.nanoTime() + NO_WAIT_NANOS;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void reportDrops() {
        if (dropped.get() > 0
                && capacity.availablePermits() > QUEUE_BYTES / 2
                && getContext() instanceof LoggerContext logging) {
            logging.getLogger(BoundedWaitAppender.class)
                    .warn(
                            "Dropped {} entries of the {} log, because its output was too slow",
                            dropped.getAndSet(0),
                            getName());
        }
    }

    /** Writes the queued events, unless the target hangs. */
    @Override
    public void stop() {
        super.stop();
        writer.shutdown();
        try {
            if (writer.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                target.stop();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
